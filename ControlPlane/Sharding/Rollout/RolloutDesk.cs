using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>What a person or a program may do with running migrations. The cluster decides; everything is audited, refusals too.</summary>
internal sealed class RolloutDesk(IFleet fleet, PlanGates gates, AuditTrail audit) : IRolloutDesk, IDisposable
{
    private readonly SemaphoreSlim one = new(1, 1);

    /// <inheritdoc/>
    public async Task<Outcome> ChangeAsync(ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation)
    {
        var (action, done) = change switch
        {
            MoveChange.Pause => ("migration-paused", $"Paused migration {migration}."),
            MoveChange.Resume => ("migration-resumed", $"Resumed migration {migration}."),
            MoveChange.Rollback => ("migration-rolled-back", $"Rolling back migration {migration}."),
            MoveChange.Finish => ("retention-ended", $"Ended the rollback window of migration {migration}."),
            _ => ("migration-cancelled", $"Cancelled migration {migration}."),
        };
        var answer = (change == MoveChange.Rollback ? WhyNoRollback(migration) : null) ?? await fleet.ChangeMoveAsync(migration, change, by, reason, cancellation);
        var outcome = await DoneAsync(answer, by, action, $"{migration}", reason, done, cancellation);
        return change == MoveChange.Rollback && answer.Accepted ? outcome with { Id = $"{answer.Id}" } : outcome;
    }

    /// <inheritdoc/>
    public async Task<Outcome> LeadAsync(ShardId shard, NodeId from, NodeId to, string by, string reason, CancellationToken cancellation)
    {
        var refusal = from == to ? null : WhyNotNow(Mandate.Direct(transfer: new LeaderTransfer(1, shard, from, to, 0, reason)), "leader transfer");
        var answer = await fleet.WithReplicas(async r => refusal ?? await r.TransferLeaderAsync(shard, new TransferLeader(from, to, by, reason), cancellation));
        return await DoneAsync(answer, by, "leader-transferred", shard.ToString(), $"from {from} to {to}: {reason}", $"{fleet.State.Find(to)?.Member.Name ?? to.ToString()} is taking over as leader of {shard}. If it is down or behind, it takes over once it has caught up.", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> SetHaltAsync(bool halted, string by, string reason, CancellationToken cancellation)
    {
        var answer = await fleet.SetHaltAsync(new SetHalt(halted, by, reason), cancellation);
        return await DoneAsync(answer, by, halted ? "halted" : "resumed", "cluster", reason, halted ? "Paused rebalancing." : "Resumed rebalancing.", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> SetLimitsAsync(Func<MigrationLimits, MigrationLimits?> change, string by, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            if (change(fleet.State.Limits) is not { } limits)
            {
                return new Outcome("changed", "The limits have changed since you read them. Reload them and try again.");
            }

            if (Problem(limits) is { } problem)
            {
                return new Outcome("invalid", problem);
            }

            var answer = await fleet.SetLimitsAsync(limits, cancellation);
            return await DoneAsync(answer, by, "limits-changed", "cluster", Describe(limits), "Changed the limits.", cancellation);
        }
        finally
        {
            one.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => one.Dispose();

    // The cluster itself answers for a migration that is unknown, or that is being rolled back already.
    private FleetAnswer? WhyNoRollback(ulong migration) =>
        fleet.State.Migrations.FirstOrDefault(m => m.Id == migration) is { RolledBackBy: 0 } done && done.Phase.IsCommitted()
            ? WhyNotNow(Mandate.Direct(new Move(1, done.Segment, done.To, done.From, 0, 0, "")), "rollback")
            : null;

    private FleetAnswer? WhyNotNow(Mandate request, string what)
    {
        var verdict = gates.Of(request).ForAction(1);
        var (refusal, remedy) = verdict switch
        {
            GateVerdict.Forbidden => (FleetRefusal.Constraint, " Disable that constraint first."),
            GateVerdict.Hold { Wait.Kind: PlanWaitKind.FreezeWindow } => (FleetRefusal.Freeze, " Wait for its end, or disable it."),
            GateVerdict.Hold { Wait.Kind: PlanWaitKind.RebalancingPaused } => (FleetRefusal.Halted, " Resume it first."),
            GateVerdict.Hold { Wait.Kind: PlanWaitKind.AdviceOnly } => (FleetRefusal.Unsupported, ""),
            _ => (FleetRefusal.Unavailable, ""),
        };
        return verdict.Reason is { } why ? FleetAnswer.Refuse(refusal, $"The {what} cannot start: {why.TrimEnd('.')}.{remedy}") : null;
    }

    private static string? Problem(MigrationLimits limits) =>
        limits.MaxConcurrentMoves is < 1 or > 64 ? $"maxConcurrentMoves: {limits.MaxConcurrentMoves} is outside 1..64."
        : limits.NodeBytesPerSecond < 1000 ? $"nodeBytesPerSecond: {limits.NodeBytesPerSecond} is below 1000."
        : limits.ClusterBytesPerSecond < 1000 ? $"clusterBytesPerSecond: {limits.ClusterBytesPerSecond} is below 1000."
        : limits.ClientP99GuardMicros < 0 ? $"clientP99GuardMicros: {limits.ClientP99GuardMicros} is negative."
        : limits.RetainSeconds is < 0 or > 86_400 ? $"retainSeconds: {limits.RetainSeconds} is outside 0..86400."
        : limits.CutOverLimitMs is < 50 or > 10_000 ? $"cutOverLimitMs: {limits.CutOverLimitMs} is outside 50..10000."
        : limits.MaxNodeMoves is < 0 or > 64 ? $"maxNodeMoves: {limits.MaxNodeMoves} is outside 0..64."
        : limits.BatchSegments is < 1 or > 256 ? $"batchSegments: {limits.BatchSegments} is outside 1..256."
        : limits.CutOverAttempts is < 1 or > 16 ? $"cutOverAttempts: {limits.CutOverAttempts} is outside 1..16."
        : null;

    private static string Describe(MigrationLimits limits) =>
        $"{limits.MaxConcurrentMoves} moves at once, {limits.MaxNodeMoves} per node, {limits.BatchSegments} segments per batch; "
        + $"{limits.NodeBytesPerSecond} B/s per node, {limits.ClusterBytesPerSecond} B/s in total; "
        + $"client p99 guard {limits.ClientP99GuardMicros} µs; rollback window {limits.RetainSeconds} s; "
        + $"cut-over limit {limits.CutOverLimitMs} ms, {limits.CutOverAttempts} attempts";

    private async Task<Outcome> DoneAsync(
        FleetAnswer answer, string by, string action, string subject, string detail, string done, CancellationToken cancellation)
    {
        var entry = new AuditEntry(by, action, subject, answer.Accepted ? detail : $"refused ({answer.Code}): {detail}");
        await audit.AddOrDeferAsync(entry, cancellation);
        return answer.Accepted ? new Outcome(null, done, subject) : new Outcome(answer.Code!, answer.Detail ?? "The cluster refused the request.", subject);
    }
}
