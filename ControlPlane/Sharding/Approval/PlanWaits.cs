using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Finds what a plan waits for, from its state, from what the rollout has recorded and from what the cluster shows.</summary>
internal static class PlanWaits
{
    /// <summary>Null if the plan is making progress or has ended. The gate is asked now, so the answer never lags a decision.</summary>
    public static PlanWait? Of(StoredPlan plan, FleetState fleet, SettingsSnapshot settings, DateTimeOffset now)
    {
        if (plan.State.IsEnded())
        {
            return null;
        }

        if (plan.State == PlanState.Proposed)
        {
            return ForNode(plan, fleet) ?? new(PlanWaitKind.Approval, "the plan needs approval");
        }

        var gate = new StartGate(fleet, settings, now, plan.Mandate);
        if (plan.State != PlanState.Running && plan.StartAt is { } start && start > now)
        {
            return WithObjection(gate.Calendar.WaitFor(start), plan, gate);
        }

        if (!fleet.Nodes.Any(node => node.IsServing))
        {
            return new(PlanWaitKind.ClusterUnreachable, "no node of the cluster responds");
        }

        // After a lapse nothing more starts, so the plan waits only for the moves that have begun.
        if (gate.ForPlan is GateVerdict.Lapsed && InMigrations(plan, fleet) is { Kind: PlanWaitKind.MigrationBlocked } blocked)
        {
            return blocked;
        }

        if (Of(gate.ForPlan) is { } closed)
        {
            return closed.Kind == PlanWaitKind.RebalancingPaused ? closed
                : WithObjection(closed.WithInFlight(plan.InFlight(fleet)), plan, gate);
        }

        return plan.Findings.Wait is { IsOfGate: false } recorded ? recorded : InMigrations(plan, fleet) ?? InReplicaChanges(plan, fleet);
    }

    /// <summary>Null if the gate is open.</summary>
    public static PlanWait? Of(GateVerdict verdict) => verdict switch
    {
        GateVerdict.Hold hold => hold.Wait,
        GateVerdict.Lapsed lapse => new(PlanWaitKind.Approval, $"the approval has lapsed: {lapse.Why}"),
        GateVerdict.Expired expiry => new(PlanWaitKind.Approval, $"the plan {expiry.Why}"),
        _ => null,
    };

    /// <summary>
    /// The nodes that a fill waits for. It would only be proposed again if it went stale, until others have taken over their replicas.
    /// </summary>
    public static IEnumerable<FleetNode> Awaited(StoredPlan plan, FleetState fleet)
    {
        var isFill = plan is { Plan: { Kind: PlanKinds.Membership, Preconditions.Emptied.IsNone: true }, Findings.PartOf: null }
            && plan is { Reverts: null, Findings.Only: null } && plan.Plan.Replacements.All(r => r.Cause == ReplacementCause.Fill);
        return plan.Plan.Preconditions.MembersUsed.Where(_ => isFill).Select(fleet.Find).OfType<FleetNode>()
            .Where(node => !node.IsServing && fleet.Map.Shards.Any(shard => shard.Replicas.Contains(node.Id)));
    }

    /// <inheritdoc cref="Awaited"/>
    public static PlanWait? ForNode(StoredPlan plan, FleetState fleet) =>
        Awaited(plan, fleet).FirstOrDefault() is { } lost ? new(PlanWaitKind.NodeDown, $"node {lost.Member.Name} is down") : null;

    // The constraint may be gone by the start, so the plan keeps waiting.
    private static PlanWait WithObjection(PlanWait wait, StoredPlan plan, StartGate gate)
    {
        var unstarted = plan.State == PlanState.Running ? [] : plan.Moves;
        var forbidden = unstarted.Select(row => gate.ForAction(row.Number)).OfType<GateVerdict.Forbidden>().FirstOrDefault();
        return forbidden is null ? wait : wait with { Detail = $"{wait.Detail}; it will become stale then, because {forbidden.Why}" };
    }

    private static PlanWait? InMigrations(StoredPlan plan, FleetState fleet)
    {
        var open = plan.MigrationsIn(fleet);
        var waits = plan.Moves.Where(row => row.Outcome is null && open.ContainsKey(row.Number))
            .Select(row => Of(open[row.Number])).ToList();
        return waits.Contains(null) ? null : waits.MaxBy(wait => wait!.IsHold);
    }

    private static PlanWait? Of(MigrationStatus migration) => migration switch
    {
        { Paused: true, Phase: not (MigrationPhase.Aborting or MigrationPhase.Aborted) } =>
            new(PlanWaitKind.MigrationPaused, $"migration {migration.Id} is paused; resume or cancel it"),
        { WaitingFor: { } cause, IsHeld: false } => new(PlanWaitKind.MigrationBlocked, cause),
        { Phase: not MigrationPhase.Preparing } => null,
        { NotBeforeUnixMs: > 0 } => new(PlanWaitKind.RetryDelay, $"move {migration.MoveNumber} waits for attempt {migration.Attempt}"),
        _ => new(PlanWaitKind.MigrationQueued, "the cluster has queued the moves"),
    };

    private static PlanWait? InReplicaChanges(StoredPlan plan, FleetState fleet)
    {
        var open = plan.Moves.Where(row => row.Outcome is null && plan.Plan.ReplacementOf(row.Number) is not null)
            .Select(row => (ulong)row.MigrationId).ToHashSet();
        var waiting = fleet.ReplicaChanges.FirstOrDefault(change => open.Contains(change.Id) && change.Waiting.Length > 0);
        return waiting is null ? null : new(PlanWaitKind.ReplicaChange, $"replica change of {waiting.Group}: {waiting.Waiting}");
    }
}
