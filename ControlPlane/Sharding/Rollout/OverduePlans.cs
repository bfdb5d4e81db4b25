using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Recomputes the benefit of plans that are overdue and have not started. Times are model time. One caller at a time.</summary>
internal sealed partial class OverduePlans(PlanStore plans, PlanCheck check, ILogger log)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ValidFor = TimeSpan.FromMinutes(15);

    private DateTimeOffset nextPoll;

    public async Task PollAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        if (now < nextPoll)
        {
            return;
        }

        nextPoll = now + PollInterval;
        foreach (var plan in await plans.InAsync([PlanState.Proposed, PlanState.Approved, PlanState.Scheduled], cancellation))
        {
            if (!(now - plan.Findings.ReassessedAt < ValidFor))
            {
                await MaybeReassessAsync(plan, now, cancellation);
            }
        }
    }

    /// <summary>A failure leaves the old figures, and does not keep the plan from running.</summary>
    public async Task MaybeReassessAsync(StoredPlan plan, DateTimeOffset now, CancellationToken cancellation)
    {
        try
        {
            if (plan.IsOverdue(now) && await check.ReassessAsync(plan, now, cancellation) is { } reassess)
            {
                await plans.UpdateFindingsAsync(plan.Id, reassess, null, cancellation);
            }
        }
        catch (Exception e) when (OwnFault.Is(e, cancellation))
        {
            Failed(log, plan.Id, e);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not recompute the benefit of overdue plan {Plan}")]
    private static partial void Failed(ILogger logger, string plan, Exception exception);
}
