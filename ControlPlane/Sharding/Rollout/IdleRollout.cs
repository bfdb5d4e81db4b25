using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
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
        var next = (transfers.Count > 0 ? transfers : open).MinBy(row => StartOf(plan, row) ?? now)!;
        if (StartOf(plan, next) is { } start && start > now)
        {
            return PlanWait.ForStart($"move {next.Number}", start);
        }

        if (plan.Plan.TransferOf(next.Number) is { } transfer)
        {
            return new(PlanWaitKind.LeaderTransfer, $"the new leader of {transfer.Shard} has not taken over yet");
        }

        var segment = plan.Plan.Moves.ElementAtOrDefault(next.Number - 1)?.Segment;
        if (state.Migrations.FirstOrDefault(m => m.Segment == segment && m.Phase.IsCommitted() && !m.Phase.IsEnded()) is { } last)
        {
            return new(PlanWaitKind.RollbackWindow, $"the rollback window of migration {last.Id} has to end first");
        }

        if (state.Limits.MaxConcurrentMoves == 0)
        {
            return new(PlanWaitKind.ConcurrencyLimit, "the limit of concurrent migrations is 0; raise it under Migrations");
        }

        var isBusy = state.Migrations.Any(m => m.Phase.TakesPlace());
        return isBusy ? new(PlanWaitKind.ConcurrencyLimit, "other migrations use the concurrency slots of the cluster or of a node") : null;
    }

    /// <summary>An action's own start; null if it starts with the plan.</summary>
    public static DateTimeOffset? StartOf(StoredPlan plan, PlanMoveRow row) =>
        plan.OwnStartOf(plan.Plan.TransferOf(row.Number)?.StartAt ?? plan.Plan.Moves.ElementAtOrDefault(row.Number - 1)?.StartAt);
}
