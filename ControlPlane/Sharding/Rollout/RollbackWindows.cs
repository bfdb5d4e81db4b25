using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Ends the rollback window of a segment that an urgent plan moves on, since a segment has one migration at a time.</summary>
internal sealed class RollbackWindows(IFleet fleet, PlanStore plans)
{
    /// <summary>Whether the move may start. If not, call again at the next poll.</summary>
    public async Task<bool> TryEndAsync(StoredPlan plan, PlanMoveRow row, CancellationToken cancellation)
    {
        var segment = plan.Plan.Moves[row.Number - 1].Segment;
        if (plan.Findings.Basis is not { IsUrgent: true }
            || fleet.State.Migrations.FirstOrDefault(m => m.Segment == segment && m.Phase.IsCommitted() && !m.Phase.IsEnded())
                is not { } last)
        {
            return true;
        }

        var reason = $"plan {plan.Id[..4]} moves segment {segment} on to relieve a full node";
        if (last.Phase.IsRetained()
            && (await fleet.ChangeMoveAsync(last.Id, MoveChange.Finish, RolloutDriver.By, reason, cancellation)).Accepted)
        {
            var entry = new AuditEntry(RolloutDriver.By, "retention-ended", $"migration {last.Id}", reason, plan.Id);
            await plans.SaveMoveAsync(row, entry, cancellation);
        }

        return false;
    }
}
