using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Says why a running plan that is neither held nor refused has no migration in the cluster.</summary>
internal static class IdleRollout
{
    /// <summary>Null if a migration or a replica change is in progress, or if all actions have ended.</summary>
    public static PlanWait? Why(StoredPlan plan, FleetState state, DateTimeOffset now)
    {
        var open = plan.Moves.Where(row => row.Outcome is null).ToList();
        if (open.Count == 0 || open.Exists(row => row.MigrationId != 0))
        {
            return null;
        }

        // Moves start only after the last leader transfer.
        var transfers = open.FindAll(row => plan.Plan.TransferOf(row.Number) is not null);
        var next = (transfers.Count > 0 ? transfers : open).MinBy(row => plan.OwnStartOf(row) ?? now)!;
        if (plan.OwnStartOf(next) is { } start && start > now)
        {
            return PlanWait.ForStart($"move {next.Number}", start);
        }

        if (plan.Plan.TransferOf(next.Number) is { } transfer)
        {
            return new(PlanWaitKind.LeaderTransfer, $"the new leader of {transfer.Shard} has not taken over yet");
        }

        if (plan.Plan.Moves.ElementAtOrDefault(next.Number - 1) is { } move
            && ClusterMoves.Retaining(state.Migrations, move.Segment) is { } last
            && (plan.Reverts is null || ClusterMoves.Reversible(state.Migrations, move.Segment, move.To) is null))
        {
            return new(PlanWaitKind.RollbackWindow, $"the rollback window of migration {last.Id} has to end first");
        }

        if (state.Limits.MaxConcurrentMoves == 0)
        {
            return new(PlanWaitKind.ConcurrencyLimit, "the limit of concurrent migrations is 0; raise it under Migrations");
        }

        var ahead = state.Migrations.Where(m => m.Phase.TakesPlace() && !m.IsHeld).ToList();
        if (ahead.Count == 0)
        {
            return null;
        }

        var causes = ahead.ConvertAll(m => WhyStuck(m, state));
        return causes.Contains(null)
            ? new(PlanWaitKind.ConcurrencyLimit, "other migrations use the concurrency slots of the cluster or of a node")
            : new(PlanWaitKind.MigrationBlocked, $"the moves of another plan are ahead of it, and wait: {causes[0]}");
    }

    private static string? WhyStuck(MigrationStatus migration, FleetState state)
    {
        var down = new[] { migration.From, migration.To }.Select(shard => state.Find(state.LeaderOf(shard)))
            .FirstOrDefault(node => node is { IsServing: false });
        return down is null ? migration.WaitingFor : $"node {down.Member.Name} is down";
    }
}
