using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Transfers of leadership: the cluster makes each as soon as it is asked, and takes the same question twice.</summary>
internal sealed partial class RolloutDriver
{
    /// <summary>
    /// Asks for a transfer of leadership, once the plan may begin anything, and notes when the new leader leads; true while that is to come. The cluster takes the same
    /// question twice, so a crash between the question and its note does no harm.
    /// </summary>
    private async Task<bool> TransferAsync(StoredPlan plan, PlanMoveRow row, LeaderTransfer transfer, FleetState state, bool mayBegin, CancellationToken cancellation)
    {
        var id = new MoveId(plan.Id, transfer.Number);
        if (row.StartedAt is null)
        {
            if (mayBegin && (await MayStartAsync(plan, cancellation))(row))
            {
                await BeginTransferAsync(plan, row, transfer, id, cancellation);
            }

            return row.Outcome is null;
        }

        if (state.Map.Find(transfer.Shard)?.PreferredLeader == transfer.To && state.LeaderOf(transfer.Shard) == transfer.To)
        {
            missing.Remove(id);
            await EndAsync(plan, row, "done", cancellation);
            return false;
        }

        if ((missing[id] = missing.GetValueOrDefault(id) + 1) < options.MaxTransferTurns)
        {
            return true;
        }

        missing.Remove(id);
        await EndAsync(plan, row, $"{state.Find(transfer.To)?.Member.Name ?? transfer.To.ToString()} did not take over {transfer.Shard}", cancellation);
        return false;
    }

    private async Task BeginTransferAsync(StoredPlan plan, PlanMoveRow row, LeaderTransfer transfer, MoveId id, CancellationToken cancellation)
    {
        var answer = await fleet.WithReplicas(r => r.TransferLeaderAsync(transfer.Shard, new TransferLeader(transfer.From, transfer.To, ApproverOf(plan), transfer.Reason), cancellation));
        if (answer.Accepted)
        {
            retries.Forget(id);
            row.StartedAt = clock.GetUtcNow();
            await plans.SaveMoveAsync(
                row, new AuditEntry(By, "leader-transferred", transfer.Shard.ToString(), $"leadership of {transfer.Shard} from {transfer.From} to {transfer.To}: {transfer.Reason}", plan.Id), cancellation);
        }
        else if (!retries.MayRetry(id, answer))
        {
            await EndAsync(plan, row, $"refused: {answer.Detail ?? answer.Code}", cancellation);
        }
    }
}
