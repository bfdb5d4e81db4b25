using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Matches a plan's moves with the cluster's migrations.</summary>
internal static class PlanMigrations
{
    /// <summary>The reason of the rollbacks that a revert requests. A rollback has no plan hash, so this identifies its plan.</summary>
    public static string RollbackReason(this StoredPlan plan) => $"requested by plan {plan.Id[..8]}";

    /// <summary>The latest migration of each move that the cluster lists, by the move's number.</summary>
    public static Dictionary<int, MigrationStatus> MigrationsIn(this StoredPlan plan, FleetState cluster)
    {
        var own = ClusterMoves.OfPlan(cluster.Migrations, plan.Id);
        if (plan.Reverts is null)
        {
            return own;
        }

        var reason = plan.RollbackReason();
        var rollbacks = cluster.Migrations
            .Where(m => m is { Base: not 0, Log: [var first, ..] } && first.Reason.EndsWith(reason, StringComparison.Ordinal));
        foreach (var (move, rollback) in plan.Plan.Moves.Join(rollbacks, m => m.Segment, m => m.Segment, ValueTuple.Create))
        {
            // Once the rollout has noted that a rollback failed, a copy takes its place.
            if (!ClusterMoves.HasFailed(rollback) || plan.Moves.Any(row => row.MigrationId == (long)rollback.Id))
            {
                own.TryAdd(move.Number, rollback);
            }
        }

        return own;
    }

    /// <summary>A move in the queue of a Valkey or Redis Cluster has not begun, since the gate can still hold it.</summary>
    public static bool HasBegun(this StoredPlan plan, PlanMoveRow row, Dictionary<int, MigrationStatus> migrations) =>
        migrations.TryGetValue(row.Number, out var migration)
            ? migration is not { Phase: MigrationPhase.Preparing, Slots: not null }
            : row.StartedAt is not null && plan.Findings.Slots is null;

    /// <summary>The actions that have begun, and have neither committed nor ended.</summary>
    public static int InFlight(this StoredPlan plan, FleetState cluster)
    {
        var migrations = plan.MigrationsIn(cluster);
        return plan.Moves.Count(row => row.Outcome is null && plan.HasBegun(row, migrations)
            && migrations.GetValueOrDefault(row.Number)?.Phase.TakesPlace() != false);
    }
}
