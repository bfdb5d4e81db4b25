using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Replacements of replicas: the cluster knows each as a change of a group's replicas, and takes the same question twice.</summary>
internal sealed partial class RolloutDriver
{
    /// <summary>Begins a replacement where it may begin, or follows it; true while it has not ended.</summary>
    private async Task<bool> ReplaceAsync(StoredPlan plan, PlanMoveRow row, ReplicaReplacement replacement, FleetState state, bool mayBegin, CancellationToken cancellation)
    {
        var id = new MoveId(plan.Id, replacement.Number);
        switch (ReplacementSteps.Next(state, replacement, row.MigrationId))
        {
            case ReplacementStep.Begin when mayBegin && (await MayStartAsync(plan, cancellation))(row):
                await BeginReplacementAsync(plan, row, replacement, id, cancellation);
                break;
            case ReplacementStep.Wait:
                missing.Remove(id);
                break;
            case ReplacementStep.Done:
                missing.Remove(id);
                await EndAsync(plan, row, "done", cancellation);
                break;
            case ReplacementStep.Cancelled:
                missing.Remove(id);
                if (state.ReplicaChanges.Any(c => c.Id == (ulong)row.MigrationId && ClusterMoves.IsCancelledByOperator(c)))
                {
                    await NoteCancelledAsync(plan, row, cancellation);
                }

                await EndAsync(plan, row, "cancelled", cancellation);
                break;
            case ReplacementStep.Missing when (missing[id] = missing.GetValueOrDefault(id) + 1) >= options.MaxMissingTurns:
                missing.Remove(id);
                await EndAsync(plan, row, "cancelled", cancellation);
                break;
        }

        return row.Outcome is null;
    }

    private async Task BeginReplacementAsync(StoredPlan plan, PlanMoveRow row, ReplicaReplacement replacement, MoveId id, CancellationToken cancellation)
    {
        var answer = await fleet.WithReplicas(r => r.ReplaceReplicaAsync(
            GroupId.Of(replacement.Shard), new ReplaceReplica(replacement.From, replacement.To, ApproverOf(plan), replacement.Reason), cancellation));
        if (answer.Accepted)
        {
            retries.Forget(id);
            row.MigrationId = (long)answer.Id;
            row.StartedAt = clock.GetUtcNow();
            await plans.SaveMoveAsync(
                row, new AuditEntry(By, "replica-replaced", replacement.Shard.ToString(), $"replica of {replacement.Shard} from {replacement.From} to {replacement.To}, change {row.MigrationId}: {replacement.Reason}", plan.Id),
                cancellation);
        }
        else if (!retries.MayRetry(id, answer))
        {
            await EndAsync(plan, row, $"refused: {answer.Detail ?? answer.Code}", cancellation);
        }
    }
}
