using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>What keeps a plan, or one of its actions, from beginning: for now, or for good.</summary>
internal sealed partial class RolloutDriver
{
    /// <summary>Why nothing of a plan may begin now; null when it may. It is looked at anew each turn, so what waits goes on by itself.</summary>
    private PlanWait? WhyHeld(StoredPlan plan)
    {
        var state = fleet.State;
        var values = settings.Now.Values;
        if (state.AdviceOnly is { } why && plan.Plan.Resize?.ByOwner != true)
        {
            return new(PlanWaitKind.AdviceOnly, $"the plan is advice only. {why}");
        }

        if (state.Halted)
        {
            return new(PlanWaitKind.RebalancingPaused, $"rebalancing is paused by {state.HaltedBy}");
        }

        if (WindowCalendar.Open(values.Windows, WindowKind.Freeze, clock.GetUtcNow()) is { } freeze)
        {
            return new(PlanWaitKind.FreezeWindow, $"freeze window {freeze.Rule.Name} applies {freeze.Lasts}");
        }

        // Without the zone it is unknown whether the plan was scheduled for that window.
        if (plan.StartAt is not null && WindowCalendar.WhyClosed(values.Windows) is { } closed)
        {
            return new(PlanWaitKind.MaintenanceWindow, closed);
        }

        if (plan.StartAt is { } at && WindowCalendar.BegunAt(values.Windows, at) is { } own && own.End <= clock.GetUtcNow()
            && WindowCalendar.Open(values.Windows, WindowKind.Maintenance, clock.GetUtcNow()) is null)
        {
            var next = WindowCalendar.Next(values.Windows, clock.GetUtcNow());
            return new(PlanWaitKind.MaintenanceWindow, $"maintenance window {own.Rule.Name} has closed; {(next is { } later ? $"the plan resumes at {later.Start:u}" : "no further window is scheduled: stop the plan, or add a window")}");
        }

        // Before it begins a lost node makes the plan stale, which the preconditions see; once it runs, it waits for the node. One that has left is not waited for: others have its part.
        // A manual plan waits before its start too, since no planner would replace it.
        if ((plan.State == PlanState.Running || plan.IsManual)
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

    private async Task HoldAsync(StoredPlan plan, PlanWait? hold, CancellationToken cancellation)
    {
        if (hold is not null || plan.Held is not null)
        {
            await plans.SetWaitAsync(plan, hold, cancellation);
        }

        await plans.HoldAsync(plan, hold?.Detail, clock.GetUtcNow(), By, cancellation);
    }

    private bool HasCome(StoredPlan plan, PlanMoveRow row) => !(IdleRollout.StartOf(plan, row) > clock.GetUtcNow());

    /// <summary>
    /// Ends an action that has not begun and should not any more: a plan may run for hours, and meanwhile operators forbid things and forecasts change. False: nothing is against it.
    /// </summary>
    /// <param name="isDue">It would begin as soon as it has a place; until then it is not judged by its load.</param>
    private async Task<bool> SpareAsync(StoredPlan plan, PlanMoveRow row, bool isDue, CancellationToken cancellation)
    {
        if (check.WhyForbidden(plan, row.Number) is { } forbidden)
        {
            await EndAsync(plan, row, $"refused: {forbidden}", cancellation);
            return true;
        }

        if (WhyOutdated(plan) is { } outdated)
        {
            await EndAsync(plan, row, $"{MoveOutcome.NotNeeded}: {outdated}", cancellation);
            return true;
        }

        if (!isDue || await check.ObjectionAsync(plan, row.Number, cancellation) is not { } objection)
        {
            return false;
        }

        await EndAsync(plan, row, $"{(objection.IsNeedless ? MoveOutcome.NotNeeded : MoveOutcome.Dropped)}: {objection.Reason}", cancellation);
        return true;
    }
}
