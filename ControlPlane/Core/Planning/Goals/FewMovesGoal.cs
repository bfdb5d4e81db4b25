using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Goals;

/// <summary>
/// Shortens a plan for a few hot keys. Where they take a target just over its limit, the greedy search moves dozens of light segments
/// instead, which fragments the slot ranges and relieves little.
/// </summary>
internal static class FewMovesGoal
{
    private const int FewMoves = 4;

    /// <summary>A segment with less than this share of the hottest one's load is light.</summary>
    private const double LightShare = 1 / 8.0;

    /// <summary>Searches again with the heavy segments first, and takes that placement if it is shorter and about as good.</summary>
    public static void Pursue(LocalSearch search, int steps)
    {
        var (model, full) = (search.Model, search.Current);
        Subject[] hot = [.. full.Baseline.HotSpots(steps).Where(model.MayOffload)];
        if (full.Changes.Count <= FewMoves || hot.Length == 0 || !hot.All(spot => spot.Resource is null && full.Baseline.IsHot(spot, 1)))
        {
            return;
        }

        double Load(int segment) => model.Field.Means(LoadRole.Lead, segment)[0];
        var light = LightShare * hot.Min(spot => full.Baseline.CarriedBy(spot).Select(held => Load(held.Segment)).DefaultIfEmpty().Max());
        if (!full.Changes.Exists(change => !change.IsTransfer && Load(change.Item) < light))
        {
            return;
        }

        (search.Current, search.MinMillicores) = (full.Baseline, light);
        OverloadGoal.Pursue(search, steps);
        search.MinMillicores = 0;
        Subject[] left = [.. hot.Where(spot => search.Current.IsHot(spot, steps))];
        new Offloading(search, Objective.ForOverload(steps, search.Options) with { GainsAtMean = true }).Move(left, _ => 1);
        search.Current = IsPreferable(search.Current, full, steps) ? search.Current : full;
    }

    private static bool IsPreferable(Evaluation few, Evaluation full, int steps)
    {
        if (Benefit.CrossShardRate(few) > Benefit.CrossShardRate(full))
        {
            return false;
        }

        Subject[] changed = [.. few.Model.Subjects.Where(s => s.IsLimited && Math.Abs(few.Peak(s, steps) - full.Peak(s, steps)) > 1e-6)];
        double Excess(Evaluation placement) => changed.Select(s => (placement.Peak(s, steps) - s.Limit) / s.Capacity).Append(0).Max();
        if (Excess(few) < Excess(full) - PlanLimits.Margin)
        {
            return true;
        }

        var isSmaller = few.Changes.Count < full.Changes.Count && few.BytesCopied <= full.BytesCopied;
        var tolerance = 2 * few.Changes.Count < full.Changes.Count ? PlanLimits.Margin : 0;
        return isSmaller && Excess(few) <= Excess(full) + tolerance;
    }
}
