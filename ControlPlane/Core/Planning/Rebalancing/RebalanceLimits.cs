using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Rebalancing;

/// <summary>The limits of a low-priority plan. They are below the real ones, so that it does not cause the next hot spot.</summary>
internal static class RebalanceLimits
{
    /// <summary>A node that peaks below this share of its comfort zone is nearly idle.</summary>
    public const double Idle = 0.25;

    /// <summary>Share of the threshold and the comfort zone that a target is filled to at most.</summary>
    private const double Fill = 0.85;

    /// <summary>A search in which only node CPU above <paramref name="ceiling"/>, a share of capacity, counts as excess.</summary>
    public static PlanSearch Search(PlanningInput input, PlanningOptions options, double ceiling)
    {
        var nodes = double.IsNaN(ceiling) ? Fill : Math.Min(Fill, ceiling / input.Scores.ComfortZone);
        var search = new PlanSearch(input, options, new PricedFrom(Fill, nodes));
        foreach (var shard in search.Layout.Shards)
        {
            for (var k = 0; k < shard.Before.Length; k++)
            {
                shard.GiveUp(k);
            }
        }

        return search;
    }
}
