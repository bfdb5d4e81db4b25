using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>Finds the plan behind a change that no migration explains: a leader transfer, or advice that another tool ran.</summary>
internal static class PlanAttribution
{
    /// <summary>Advice goes stale while it is being carried out, so it counts for this long after it was made.</summary>
    private static readonly TimeSpan AdviceLifetime = TimeSpan.FromDays(1);

    /// <summary>Returns the plan's id, or null.</summary>
    /// <param name="map">The map after the change.</param>
    /// <param name="plans">Newest first.</param>
    /// <param name="since">The change happened after this.</param>
    public static string? Find(MapChange change, MapSnapshot map, IEnumerable<StoredPlan> plans, DateTimeOffset since) =>
        plans.FirstOrDefault(plan => plan.Moves.Where(row => row.Outcome is null || row.EndedAt >= since).Any(row =>
            change.Kind == MapChangeKind.Leader ? Transfers(plan, row, change, map) : Advises(plan, row, change, since)))?.Id;

    // The plans of leader balancing are soon deleted, so a link to one would break.
    private static bool Transfers(StoredPlan plan, PlanMoveRow row, MapChange change, MapSnapshot map) =>
        plan.Plan.Kind != SteeringPlanner.Kind && (row.StartedAt is not null || plan.State == PlanState.Running)
        && plan.Plan.TransferOf(row.Number) is { } transfer && transfer.Shard == change.To
        && map.Shards.Any(shard => shard.Id == transfer.Shard && shard.Leader == transfer.To);

    private static bool Advises(StoredPlan plan, PlanMoveRow row, MapChange change, DateTimeOffset since) =>
        plan.State != PlanState.Rejected && (!plan.State.IsEnded() || plan.Plan.MadeAt > since - AdviceLifetime)
        && plan.Plan.Moves.ElementAtOrDefault(row.Number - 1)?.To == change.To
        && plan.Findings.Slots?.ElementAtOrDefault(row.Number - 1)?.Overlaps(change.Slots) == true;
}
