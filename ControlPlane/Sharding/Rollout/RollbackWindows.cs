using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>
/// Deals with a move whose segment is in its rollback window, since a segment has one migration at a time. A revert rolls back, an urgent
/// plan ends the window, and any other plan waits.
/// </summary>
internal sealed class RollbackWindows(IFleet fleet, PlanStore plans)
{
    /// <summary>Starts a revert's move from the retained copy. Null if there is none, so that the segment has to be copied.</summary>
    public async Task<FleetAnswer?> TryRollBackAsync(StoredPlan plan, PlanMoveRow row, string by, CancellationToken cancellation)
    {
        if (Reversible(plan, row) is not { } retained)
        {
            return null;
        }

        // The window may have ended since the last poll. A later attempt then copies.
        var answer = await fleet.ChangeMoveAsync(retained.Id, MoveChange.Rollback, by, plan.RollbackReason(), cancellation);
        return answer.Refusal is FleetRefusal.NotRetained or FleetRefusal.TooLate
            ? FleetAnswer.Refuse(FleetRefusal.Unavailable, answer.Detail)
            : answer;
    }

    /// <summary>Whether the move may start. If not, call again at the next poll.</summary>
    public async Task<bool> TryEndAsync(StoredPlan plan, PlanMoveRow row, CancellationToken cancellation)
    {
        var segment = plan.Plan.Moves[row.Number - 1].Segment;
        if (!fleet.Capabilities.RetainsCopies || ClusterMoves.Retaining(fleet.State.Migrations, segment) is not { } last
            || Reversible(plan, row) is not null)
        {
            return true;
        }

        var reason = $"plan {plan.Id[..4]} moves segment {segment} on to relieve a full node";
        if (plan.Findings.Basis is { IsUrgent: true } && last.Phase.IsRetained()
            && (await fleet.ChangeMoveAsync(last.Id, MoveChange.Finish, RolloutDriver.By, reason, cancellation)).Accepted)
        {
            var entry = new AuditEntry(RolloutDriver.By, "retention-ended", $"migration {last.Id}", reason, plan.Id);
            await plans.SaveMoveAsync(row, entry, cancellation);
        }

        return false;
    }

    private MigrationStatus? Reversible(StoredPlan plan, PlanMoveRow row)
    {
        var move = plan.Plan.Moves[row.Number - 1];
        return plan.Reverts is not null && fleet.Capabilities.RetainsCopies
            ? ClusterMoves.Reversible(fleet.State.Migrations, move.Segment, move.To)
            : null;
    }
}
