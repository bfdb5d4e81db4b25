using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Plans that were stopped, or failed as a whole: nothing of them begins any more, and what is under way goes back where it still can.</summary>
internal sealed partial class RolloutDriver
{
    /// <summary>One turn for a stopped plan; a move that is past its commit ends as it would have, and counts as done.</summary>
    private async Task WindDownAsync(StoredPlan plan, CancellationToken cancellation)
    {
        var state = fleet.State;
        var known = plan.MigrationsIn(state);
        var (by, reason) = plan.Log.FirstOrDefault(l => l.State == plan.State) is { } stop
            ? (stop.By, $"Plan {plan.Id[..4]} {(plan.State == PlanState.Failed ? "failed" : "was stopped")}: {stop.Reason}") : (By, "The plan was stopped");
        foreach (var row in plan.Moves.Where(m => m.Outcome is null))
        {
            if (row.MigrationId == 0 && row.StartedAt is null && !known.ContainsKey(row.Number))
            {
                // That the plan was stopped is in the audit; a row for each move that never was would say nothing more, and webhooks would tell each as a failure.
                (row.Outcome, row.EndedAt) = (MoveOutcome.NotBegun, clock.GetUtcNow());
                retries.Forget(new MoveId(plan.Id, row.Number));
                await plans.SaveMoveAsync(row, null, cancellation);
            }
            else if (plan.Plan.TransferOf(row.Number) is { } transfer)
            {
                _ = await TransferAsync(plan, row, transfer, state, mayBegin: false, cancellation);
            }
            else if (plan.Plan.ReplacementOf(row.Number) is { } replacement)
            {
                if (state.ReplicaChanges.FirstOrDefault(c => c.Id == (ulong)row.MigrationId) is { IsCancelled: false, Phase: not (ReplicaPhase.Done or ReplicaPhase.Cancelled) } change)
                {
                    _ = await fleet.WithReplicas(r => r.CancelReplicasAsync(change.Id, by, reason, cancellation));
                }

                _ = await ReplaceAsync(plan, row, replacement, state, mayBegin: false, cancellation);
            }
            else if (known.TryGetValue(row.Number, out var migration))
            {
                if (migration.Phase.CanCancel())
                {
                    // Refused where it has just been committed: then it is done.
                    _ = await fleet.ChangeMoveAsync(migration.Id, MoveChange.Cancel, by, reason, cancellation);
                }

                _ = await FollowAsync(plan, row, migration, cancellation);
            }
            else
            {
                _ = await MissAsync(plan, row, state, cancellation);
            }
        }
    }
}
