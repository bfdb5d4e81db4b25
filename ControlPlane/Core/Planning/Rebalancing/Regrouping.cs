using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Rebalancing;

/// <summary>Reunites co-access groups and query chains that span shards, each in one of the shards that hold a part of it.</summary>
internal static class Regrouping
{
    /// <summary>Cross-shard co-accesses a second from which they are watched. The watch ends below half, which a plan must save.</summary>
    private const double Noticed = 50;

    /// <summary>Imbalance that regrouping may cause. It is below the marks of <see cref="NodeBalancing"/>, which would undo it.</summary>
    private const double MaxImbalance = 1.15;

    /// <summary>Groups examined per plan, heaviest first.</summary>
    private const int MaxGroups = 256;

    /// <param name="isWatched">The previous check found a problem, so the lower mark applies.</param>
    public static bool IsNeeded(PlanningInput input, Layout layout, bool isWatched) =>
        CrossShardRate(input, layout) >= (isWatched ? Noticed / 2 : Noticed);

    /// <summary>Co-accesses a second between segments of different shards, with the moves taken so far.</summary>
    public static double CrossShardRate(PlanningInput input, Layout layout) =>
        input.Links.Where(link => IsSplit(layout, link)).Sum(link => link.PerSecond);

    /// <summary>A search that holds the moves; null if they lack the minimum benefit.</summary>
    public static PlanSearch? Find(PlanningInput input, PlanningOptions options, Layout layout)
    {
        var mean = PlanReport.Utilisation(input, layout, after: false).Mean;
        var search = RebalanceLimits.Search(input, options, Math.Max(MaxImbalance * mean, RebalanceLimits.Idle * input.Scores.ComfortZone));
        var (groups, seen) = (new PlanClumps(input.Links), new HashSet<int>());
        var before = CrossShardRate(input, search.Layout);
        var split = input.Links.OrderByDescending(link => link.PerSecond)
            .Where(link => IsSplit(search.Layout, link) && !seen.Contains(link.One.Value));
        foreach (var link in split.Take(MaxGroups))
        {
            var group = groups.Around(link.One.Value, segment => !seen.Contains(segment) && search.Layout.OwnerOf(segment) >= 0);
            seen.UnionWith(group);
            Cheapest(search, group).ForEach(search.Take);
        }

        return before - CrossShardRate(input, search.Layout) >= Noticed / 2 ? search : null;
    }

    private static bool IsSplit(Layout layout, SegmentLink link) =>
        layout.OwnerOf(link.One.Value) is >= 0 and var one && layout.OwnerOf(link.Other.Value) is >= 0 and var other && one != other;

    // The cost is the bytes copied less the price of the co-accesses that become local, so it has to fall.
    private static List<PickedMove> Cheapest(PlanSearch search, IReadOnlyList<int> group)
    {
        var layout = search.Layout;
        var (best, least) = (new List<PickedMove>(), search.CostOfMoves);
        foreach (var home in group.Select(layout.OwnerOf).Distinct().Order().ToArray())
        {
            var taken = new List<PickedMove>();
            foreach (var segment in group)
            {
                if (search.MayMove(segment) && search.Eligibility.MayGo(segment, home))
                {
                    taken.Add(new PickedMove(segment, layout.OwnerOf(segment), home));
                    search.Take(taken[^1]);
                }
            }

            if (search.CostOfMoves < least - 1 && layout.IsHarmless(home))
            {
                (best, least) = (taken, search.CostOfMoves);
            }

            taken.ForEach(search.Undo);
        }

        return best;
    }
}
