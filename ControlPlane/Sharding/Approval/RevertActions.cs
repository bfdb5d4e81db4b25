using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>The actions that undo a plan, as far as its result still stands.</summary>
internal sealed record RevertActions(
    IReadOnlyList<RingMove> Moves, IReadOnlyList<LeaderTransfer> Transfers, IReadOnlyList<ReplicaReplacement> Replacements)
{
    public static RevertActions Of(StoredPlan plan, FleetState cluster, IReadOnlyList<ReplicaReplacement> replacements)
    {
        // A move that was rolled back may have been restored since.
        var done = plan.Moves.Where(row => MoveOutcome.HasMoved(row.Outcome) || row.Outcome == MoveOutcome.RolledBack)
            .Select(row => row.Number).ToHashSet();
        var name = plan.Id[..4];
        var moves =
            from move in plan.Plan.Moves
            where done.Contains(move.Number) && cluster.Map.OwnerOf(move.Segment) == move.To && cluster.Map.Find(move.From) is not null
                && !cluster.Retiring.Contains(move.From)
            orderby move.To, move.From, move.Segment
            select new RingMove(move.Segment, move.To, move.From, $"Plan {name} moved this segment from {move.From}.");
        var transfers =
            from transfer in plan.Plan.Transfers
            where done.Contains(transfer.Number) && CanReturn(transfer, cluster)
            let reason = $"Plan {name} transferred this shard's leadership."
            select new LeaderTransfer(0, transfer.Shard, transfer.To, transfer.From, transfer.PeakMillicores, reason);
        return new RevertActions([.. moves], [.. transfers], replacements);
    }

    /// <summary>Only the actions that an earlier revert has too.</summary>
    public RevertActions Within(Plan earlier) => new(
        [.. Moves.IntersectBy(earlier.Moves.Select(move => move.Segment), move => move.Segment)],
        [.. Transfers.IntersectBy(earlier.Transfers.Select(transfer => transfer.Shard), transfer => transfer.Shard)],
        [.. Replacements.IntersectBy(earlier.Replacements.Select(one => (one.Shard, one.From)), one => (one.Shard, one.From))]);

    private static bool CanReturn(LeaderTransfer transfer, FleetState cluster) =>
        cluster.Map.Find(transfer.Shard) is { } shard && shard.PreferredLeader == transfer.To && shard.Replicas.Contains(transfer.From)
        && cluster.Find(transfer.From) is { IsServing: true } && !cluster.Draining.Contains(transfer.From);
}
