using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Rebalancing;

/// <summary>Evens out the nodes' CPU peaks with the planner's own search, under a lowered limit.</summary>
internal static class NodeBalancing
{
    /// <summary>Imbalance (busiest node's peak ÷ the peak of the average) from which it is watched.</summary>
    private const double Noticed = 1.3;

    /// <summary>Imbalance below which the watch ends.</summary>
    private const double Settled = 1.2;

    /// <summary>Imbalance that a plan aims at.</summary>
    private const double Aim = 1.1;

    /// <summary>A plan has to lower the busiest node's peak by this share of its capacity, and by a tenth.</summary>
    private const double MinGain = 0.05;

    /// <summary>Results this close to the best benefit count as equal, and the cheaper one wins.</summary>
    private const double NearlyEqual = 0.9;

    /// <param name="isWatched">The previous check found a problem, so the lower mark applies.</param>
    public static bool IsNeeded(PlanningInput input, Layout layout, bool isWatched)
    {
        var (peak, mean) = PlanReport.Utilisation(input, layout, after: false);
        return peak >= RebalanceLimits.Idle * input.Scores.ComfortZone && peak >= (isWatched ? Settled : Noticed) * mean;
    }

    /// <summary>The benefit of the actions taken, as a multiple of the minimum; NaN if no node has a CPU capacity.</summary>
    public static double Benefit(PlanningInput input, Layout layout)
    {
        var before = PlanReport.Utilisation(input, layout, after: false).Peak;
        return (before - PlanReport.Utilisation(input, layout, after: true).Peak) / Math.Max(MinGain, 0.1 * before);
    }

    /// <summary>A search that holds the actions; null if none has the minimum benefit.</summary>
    public static PlanSearch? Find(PlanningInput input, PlanningOptions options, Layout layout)
    {
        var (peak, mean) = PlanReport.Utilisation(input, layout, after: false);

        // Large segments may fit nowhere under the lower ceiling, or only by swaps that gain little over a single move.
        var found = new[] { Aim * mean, (peak + mean) / 2 }.Select(ceiling =>
        {
            var search = RebalanceLimits.Search(input, options, ceiling);
            search.TransferLeaders();
            search.Run();
            return (Search: search, Benefit: Benefit(input, search.Layout));
        }).ToList();
        var enough = Math.Max(1, NearlyEqual * found.Max(f => f.Benefit));
        return found.Where(f => f.Benefit >= enough).Select(f => f.Search).MinBy(search => search.Cost);
    }
}
