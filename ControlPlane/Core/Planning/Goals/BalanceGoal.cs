using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Goals;

/// <summary>Evens out the nodes' CPU peaks in a cluster without a hot spot.</summary>
internal static class BalanceGoal
{
    /// <summary>A node that peaks below this share of its comfort zone is nearly idle.</summary>
    public const double Idle = 0.25;

    /// <summary>The share of its limit to which a low-priority plan fills a target at most, so that it causes no hot spot.</summary>
    private const double Fill = 1 - PlanLimits.Far;

    /// <summary>The imbalance at which the watch begins, and below which it ends.</summary>
    private const double Noticed = 1.3, Settled = 1.2;

    /// <summary>The imbalance that a plan aims at.</summary>
    private const double Aim = 1.1;

    /// <param name="isWatched">The previous check found a problem, so the lower mark applies.</param>
    public static bool IsNeeded(Evaluation placement, bool isWatched)
    {
        var (peak, mean) = Benefit.Utilisation(placement, placement.Model.Field.StepCount);
        return peak >= Idle * placement.Model.Input.Scores.ComfortZone && peak >= (isWatched ? Settled : Noticed) * mean;
    }

    /// <summary>
    /// The fall of the busiest node's peak, as a multiple of the minimum: five points, and a tenth. NaN without a capacity.
    /// </summary>
    public static double Gain(Evaluation after)
    {
        var steps = after.Model.Field.StepCount;
        var before = Benefit.Utilisation(after.Baseline, steps).Peak;
        return (before - Benefit.Utilisation(after, steps).Peak) / Math.Max(PlanLimits.Margin, 0.1 * before);
    }

    /// <summary>The objective of a low-priority plan, over the whole horizon.</summary>
    /// <param name="aim">The CPU utilisation from which a node has a cost.</param>
    /// <param name="ceiling">The CPU utilisation that no node is taken above.</param>
    public static Objective ObjectiveOf(ClusterModel model, double aim, double ceiling)
    {
        double Level(Subject subject, double utilisation) =>
            subject is { IsNode: true, Resource: null } ? double.MinNumber(Fill, utilisation / model.Input.Scores.ComfortZone) : Fill;

        return new Objective(model.Field.StepCount, subject => Level(subject, aim), subject => Level(subject, ceiling));
    }

    public static void Pursue(LocalSearch search)
    {
        var (peak, mean) = Benefit.Utilisation(search.Current, search.Model.Field.StepCount);
        var objective = ObjectiveOf(search.Model, Aim * mean, (peak + mean) / 2);
        Subject[] nodes =
            [.. search.Model.Resources.Select(resources => resources[0]).Where(cpu => cpu.IsLimited && search.Model.MayOffload(cpu))];
        var offloading = new Offloading(search, objective);
        offloading.Transfer(nodes, objective.Aim);
        offloading.Move(nodes, objective.Aim);
        search.Prune(objective);
    }
}
