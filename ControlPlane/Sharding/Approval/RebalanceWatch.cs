using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Proposes a low-priority plan once imbalance or split co-access groups have persisted. A restart begins the watch anew; the pauses
/// between plans come from the store. Times are model time. One caller at a time.
/// </summary>
internal sealed class RebalanceWatch(PlanMaker maker, PlanningInputs inputs, PlanStore plans, SettingsStore settings, ModelClock clock)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan PauseAfterPlan = TimeSpan.FromDays(1);
    private static readonly TimeSpan PauseAfterRejection = TimeSpan.FromDays(7);

    private DateTimeOffset nextCheck = DateTimeOffset.MinValue;
    private DateTimeOffset? neededSince;

    /// <summary>Returns the id of the plan if this call proposed one.</summary>
    public async Task<string?> CheckAsync(CancellationToken cancellation)
    {
        var (inForce, now) = (settings.Now, clock.GetUtcNow());
        if (inForce.Planning.RebalanceAfterHours <= 0 || now < nextCheck)
        {
            return null;
        }

        nextCheck = now + CheckInterval;
        if ((await plans.InAsync(PlanStates.Open, cancellation)).Any(p => p.Plan.Kind != SteeringPlanner.Kind))
        {
            neededSince = null;
            return null;
        }

        // A gap in the forecasts neither confirms nor ends the watch.
        if (await inputs.InputAsync(inForce.Scoring, null, cancellation) is not { Scores.Reactive: null } input)
        {
            return null;
        }

        var isWatched = neededSince is not null;
        var isNeeded = await ComputeThreads.RunUrgentAsync(() => RebalancePlanner.IsNeeded(input, isWatched), cancellation);
        neededSince = isNeeded ? neededSince ?? now : null;
        if (neededSince is not { } since || (now - since).TotalHours < inForce.Planning.RebalanceAfterHours
            || await IsPausedAsync(now, cancellation))
        {
            return null;
        }

        // Also after a search that finds nothing, so that it is not repeated at every check.
        neededSince = null;
        return await maker.RebalanceAsync(PlanJob.By, cancellation);
    }

    private async Task<bool> IsPausedAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        bool EndedWithin(StoredPlan plan, TimeSpan span) => plan.Plan.Kind == RebalancePlanner.Kind && now - plan.Log[^1].At < span;
        return (await plans.ListAsync(cancellation)).Any(plan => EndedWithin(plan, PauseAfterPlan))
            || (await plans.InAsync([PlanState.Rejected], cancellation)).Any(plan => EndedWithin(plan, PauseAfterRejection));
    }
}
