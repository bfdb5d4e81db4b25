using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>What keeps a plan, or one of its actions, from beginning: for now, or for good.</summary>
internal sealed partial class RolloutDriver
{
    private readonly Postponements postponements = new();

    /// <summary>Why the cluster is not ready for a plan that the gate lets pass; null if it is.</summary>
    private PlanWait? WhyNotReady(StoredPlan plan)
    {
        var state = fleet.State;
        var values = settings.Now.Values;

        // Before it begins a lost node makes the plan stale, which the preconditions see; once it runs, it waits for the node. One that has left is not waited for: others have its part.
        // A manual plan waits before its start too, since no planner would replace it.
        if ((plan.State == PlanState.Running || plan.IsChosenByOperator)
            && plan.Plan.Preconditions.MembersUsed.Select(state.Find).FirstOrDefault(n => n is { IsServing: false }) is { } lost)
        {
            return new(PlanWaitKind.NodeDown, $"node {lost.Member.Name} is down");
        }

        if (PlanWaits.ForNode(plan, state) is { } awaited)
        {
            return awaited;
        }

        if (check.AwaitsMeasurement(plan))
        {
            return new(PlanWaitKind.NotMeasured, "the size of its data or the target's free memory has not been reported yet");
        }

        if (check.UnreportedNode(plan) is { } unreported)
        {
            return new(PlanWaitKind.NotMeasured, $"node {unreported.Name} has not reported its load yet");
        }

        // Steering copies nothing, and is what helps slow clients soonest.
        var p99 = plan.Plan.Kind == SteeringPlanner.Kind ? 0 : clientP99Ms();
        return values.BackOffP99Ms > 0 && p99 > values.BackOffP99Ms
            ? new(PlanWaitKind.ClientLatency, string.Create(System.Globalization.CultureInfo.InvariantCulture, $"client p99 latency exceeds {values.BackOffP99Ms:0.#} ms"))
            : null;
    }

    /// <summary>Why nothing more of a plan of steering begins, whatever has held it up; null while its time lasts, and of other plans.</summary>
    private string? WhyOutdated(StoredPlan plan) =>
        plan.Plan.Kind == SteeringPlanner.Kind && clock.GetUtcNow() > plan.Findings.PlannedUntil ? "the period that it was planned for has passed" : null;

    /// <summary>Fixes the time from which a scheduled plan's expiry counts, so that a later change of settings does not move it.</summary>
    private async Task RecordOpeningAsync(StoredPlan plan, StartGate gate, CancellationToken cancellation)
    {
        if (plan.Terms.OpenedAt is null && gate.OpensAt is { } opened && opened <= clock.GetUtcNow())
        {
            // A new approval in the meantime has its own terms.
            await plans.UpdateFindingsAsync(
                plan.Id, found => found.Terms == plan.Findings.Terms ? found with { Terms = plan.Terms with { OpenedAt = opened } } : found, null, cancellation);
        }
    }

    private async Task HoldAsync(StoredPlan plan, PlanWait? hold, CancellationToken cancellation)
    {
        if (hold is not null || plan.Held is not null)
        {
            await plans.SetWaitAsync(plan, hold, cancellation);
        }

        await plans.HoldAsync(plan, hold?.Detail, clock.GetUtcNow(), By, cancellation);
    }

    /// <summary>How an action ends that the gate will not let start; null if it may start, now or later.</summary>
    private static string? OutcomeOf(GateVerdict verdict) => verdict switch
    {
        GateVerdict.Forbidden forbidden => $"{MoveOutcome.Refused}: {forbidden.Why}",
        GateVerdict.Lapsed => MoveOutcome.NotBegun,
        _ => null,
    };

    /// <summary>Cancels a queued migration that will never start. The reason is the move's outcome, which thus survives a restart.</summary>
    private async Task MaybeWithdrawAsync(MigrationStatus migration, StartGate start, PlanMoveRow row, CancellationToken cancellation)
    {
        if (migration.Phase == MigrationPhase.Preparing && OutcomeOf(start.ForAction(row.Number)) is { } outcome)
        {
            // After a refusal the next turn asks again, or finds that the migration has begun.
            _ = await fleet.ChangeMoveAsync(migration.Id, MoveChange.Cancel, By, outcome, cancellation);
        }
    }

    private static string? WithdrawnAs(MigrationStatus migration) =>
        ClusterMoves.WhyCancelled(migration) is { } reason && migration.Log.Any(entry => entry is { Phase: MigrationPhase.Aborting, By: By })
        && (reason == MoveOutcome.NotBegun || reason.StartsWith(MoveOutcome.Refused, StringComparison.Ordinal)) ? reason : null;

    /// <summary>Asks the gate again just before a start, because a turn takes time in which an operator may decide.</summary>
    private async Task<Predicate<PlanMoveRow>> MayStartAsync(StoredPlan plan, CancellationToken cancellation)
    {
        var start = await gates.OfAsync(await plans.FindAsync(plan.Id, cancellation) ?? plan, cancellation);
        return row => start.ForAction(row.Number) is GateVerdict.Open;
    }

    private bool HasCome(StoredPlan plan, PlanMoveRow row) => !(plan.OwnStartOf(row) > clock.GetUtcNow());

    /// <summary>
    /// Ends an action that has not begun and should not any more: a plan may run for hours, and meanwhile operators forbid things and forecasts change. False: nothing is against it.
    /// </summary>
    /// <param name="isDue">It would begin as soon as it has a place; until then it is not judged by its load.</param>
    private async Task<bool> SpareAsync(StoredPlan plan, PlanMoveRow row, StartGate start, bool isDue, CancellationToken cancellation)
    {
        if (OutcomeOf(start.ForAction(row.Number)) is { } outcome)
        {
            await EndAsync(plan, row, outcome, cancellation);
            return true;
        }

        if (fleet.State.AdviceOnly is null && PlanSlots.WhyChanged(plan.Plan, plan.Findings.Slots, row.Number, fleet.State) is { } changed)
        {
            await EndAsync(plan, row, $"{MoveOutcome.Refused}: {changed}", cancellation);
            return true;
        }

        if (WhyOutdated(plan) is { } outdated)
        {
            await EndAsync(plan, row, $"{MoveOutcome.NotNeeded}: {outdated}", cancellation);
            return true;
        }

        if (!isDue || await check.ObjectionAsync(plan, row.Number, cancellation) is not { } objection
            || postponements.MayWait(new MoveId(plan.Id, row.Number), objection, clock.GetUtcNow()))
        {
            return false;
        }

        await EndAsync(plan, row, $"{(objection.Kind == ObjectionKind.Needless ? MoveOutcome.NotNeeded : MoveOutcome.Dropped)}: {objection.Reason}", cancellation);
        return true;
    }
}
