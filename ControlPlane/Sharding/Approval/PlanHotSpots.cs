using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Picks the shards and nodes that a plan is about.</summary>
internal static class PlanHotSpots
{
    /// <summary>Of shards and of nodes each, this many that a plan resolves and this many that it leaves are listed.</summary>
    private const int MaxListed = 10;

    /// <summary>The shards to store with a plan.</summary>
    public static IReadOnlyList<ShardFinding> Shards(IEnumerable<ShardEffect> shards, double threshold) =>
    [
        .. Worst(shards, s => (s.BeforeMillicores, s.AfterMillicores), threshold)
            .Select(s => new ShardFinding(s.Shard, s.BeforeMillicores, s.AfterMillicores, threshold)),
    ];

    /// <summary>Those that the plan changes come first; among them nodes before shards, and the worst first.</summary>
    public static IReadOnlyList<PlanHotSpot> Of(
        StoredPlan plan, IEnumerable<NodeEffect> nodes, double comfortZone, FleetState? fleet = null)
    {
        if (plan.Plan.ActionCount == 0 || (plan.Plan.Replacements.Length > 0 && plan.Reverts is null))
        {
            return [];
        }

        var conditions = plan.Plan.Preconditions;
        var shards = plan.Findings.Shards ?? conditions.ShardsUsed.Zip(conditions.ShardPeaks)
            .Where(s => conditions.ThresholdMillicores > 0 && s.Second > conditions.ThresholdMillicores)
            .Select(s => new ShardFinding(s.First, s.Second, null, conditions.ThresholdMillicores)).Take(MaxListed);
        var hotNodes = Worst(nodes, n => (n.Before, n.After), comfortZone).ToList();

        // A Valkey or Redis primary is its shard.
        shards = shards.Where(s => fleet?.Find(fleet.LeaderOf(s.Shard)) is not { ServerId: not "" } primary
            || !hotNodes.Exists(n => n.Node == primary.Id));
        PlanHotSpot[] all =
        [
            .. hotNodes.Select(n => new PlanHotSpot(PlanHotSpot.Node, n.Name, n.Before, n.After, comfortZone)),
            .. shards.Select(s => new PlanHotSpot(PlanHotSpot.Shard, s.Shard.ToString(), s.Before, s.After ?? double.NaN, s.Threshold)),
        ];
        return
        [
            .. all.OrderBy(h => Math.Abs(h.Before - h.After) < 0.01 * h.Limit).ThenByDescending(h => h.IsNode)
                .ThenByDescending(h => double.MaxNumber(h.Before, h.After) / h.Limit),
        ];
    }

    private static IEnumerable<T> Worst<T>(IEnumerable<T> all, Func<T, (double Before, double After)> peaks, double limit) => all
        .Select(item => (Item: item, Peak: Math.Max(peaks(item).Before, peaks(item).After)))
        .Where(x => double.IsFinite(x.Peak) && x.Peak > limit).OrderByDescending(x => x.Peak)
        .GroupBy(x => peaks(x.Item).After > limit, x => x.Item).SelectMany(group => group.Take(MaxListed));
}
