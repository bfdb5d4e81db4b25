using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Notices when someone has carried out a plan with the cluster's own tools. One caller at a time.</summary>
internal sealed class AdviceTracker(PlanStore plans)
{
    public const string By = "another tool";

    /// <summary>A plan that is being carried out by hand goes stale, or is replaced, before the last slot has moved.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromDays(1);

    private ulong epoch;

    /// <param name="now">Model time.</param>
    public async Task TurnAsync(FleetState state, DateTimeOffset now, CancellationToken cancellation)
    {
        if (state.OwnLayout is null || state.Map.Epoch == epoch)
        {
            return;
        }

        // Newest first, so that of several plans with the same moves the latest gets the credit.
        var credited = new HashSet<Shared.Cluster.SlotSet>();
        var ours = state.Migrations.Where(m => m.Log[^1].UnixMs > (state.AnsweredAt - Remembered)?.ToUnixTimeMilliseconds()).ToList();
        foreach (var plan in (await plans.ListAsync(cancellation)).Where(p =>
            p.Findings.Slots is not null && p.Plan.MadeAt > now - Remembered
            || (p.Findings.Slots is not null && !p.State.IsEnded())))
        {
            var slots = plan.Findings.Slots!;
            if (plan.State == PlanState.Done)
            {
                credited.UnionWith(slots);
            }
            else if (IsFollowed(plan, state) && !(plan.State.IsEnded() && credited.Overlaps(slots)))
            {
                var arrived = plan.Plan.Moves.Where(m => PlanSlots.HaveArrived(slots[m.Number - 1], m.To, state)
                    && !ours.Exists(own => own.Segment == m.Segment && own.To == m.To)).ToList();
                credited.UnionWith(await NoteAsync(plan, arrived, now, cancellation) ? slots : []);
            }
        }

        epoch = state.Map.Epoch;
    }

    private static bool IsFollowed(StoredPlan plan, FleetState state) =>
        plan.State is PlanState.Proposed or PlanState.Stale or PlanState.Expired
        || (PlanStates.Going.Contains(plan.State) && state.AdviceOnly is not null);

    /// <summary>Marks the moves that have arrived. True if the plan is done.</summary>
    private async Task<bool> NoteAsync(StoredPlan plan, List<Shared.Plans.Move> arrived, DateTimeOffset now, CancellationToken cancellation)
    {
        var open = plan.Moves.Where(row => row.Outcome is null).ToList();
        var found = open.FindAll(row => row.MigrationId == 0 && arrived.Exists(m => m.Number == row.Number));
        var isComplete = found.Count == open.Count && plan.Moves.All(row => row.Outcome is null or MoveOutcome.Done);

        // An unapproved plan shows no progress, since it could still be approved as a whole.
        foreach (var row in isComplete || PlanStates.Going.Contains(plan.State) ? found : [])
        {
            (row.Outcome, row.EndedAt) = (MoveOutcome.Done, now);
            var entry = new AuditEntry(
                By, "move-observed", $"move {row.Number}", $"slots {plan.Findings.Slots![row.Number - 1]}: done", plan.Id);
            await plans.SaveMoveAsync(row, entry, cancellation);
        }

        return isComplete && await plans.CarriedOutAsync(plan, now, By, cancellation);
    }
}
