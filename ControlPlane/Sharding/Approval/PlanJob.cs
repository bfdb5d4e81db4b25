using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Polls for new scores. With each it checks the promises of past plans and balances leaders, and it runs the planner when
/// <see cref="ControlTrigger"/> says that it is due.
/// </summary>
internal sealed partial class PlanJob(
    ForecastStore forecasts, ScoreKeeper scores, PlanStore plans, PlanMaker maker, PlanDesk desk, PlanCheck check,
    SteeringDesk steering, PromiseMonitor promises, SettingsStore settings, ModelClock clock, TimeProvider realTime, ILogger<PlanJob> log,
    EpisodeMonitor episodes, ForecastJob forecaster) : BackgroundService
{
    /// <summary>Name under which the planner itself acts.</summary>
    public const string By = "planner";

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    /// <summary>It reserves its segments, so a forgotten one has to end. Model time.</summary>
    private static readonly TimeSpan ManualProposalLasts = TimeSpan.FromDays(7);

    /// <summary>Real time. A node that never reports must not stop the planner.</summary>
    private static readonly TimeSpan FirstReportsWithin = TimeSpan.FromMinutes(1);

    private readonly MovePins pins = new(plans, settings);
    private PlanSignals? seen;
    private DateTimeOffset? ranAt;
    private long? firstScoredAt;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Tick, realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            try
            {
                await PollAsync(stopping);
            }
            catch (Exception e) when (e is Microsoft.EntityFrameworkCore.DbUpdateException or System.Data.Common.DbException)
            {
                Failed(log, e);
            }
        }
    }

    /// <summary>Does nothing unless the scores are new. One caller at a time.</summary>
    internal async Task PollAsync(CancellationToken stopping)
    {
        // While a demo seeds its keys and history, the load is that of its own start.
        if (forecaster.AwaitsHistory || scores.Newest is not { } board || ReferenceEquals(board, seen?.Scores))
        {
            return;
        }

        if (seen is null && await AwaitsFirstReportsAsync(board, stopping))
        {
            return;
        }

        var overloads = await episodes.UpdateAsync(board, stopping);
        await pins.PollAsync(clock.GetUtcNow(), stopping);
        await promises.UpdateAsync(board, overloads, stopping);
        var before = seen;
        seen = new PlanSignals(forecasts.Latest(LoadMetric.Cpu), settings.Now, board, promises.Restraints, overloads);
        await (ControlTrigger.IsDue(before, seen, clock.GetUtcNow() - ranAt) ? TurnAsync(stopping) : steering.TurnAsync(stopping));
    }

    /// <summary>Runs the planner, whether or not it is due. One caller at a time.</summary>
    internal async Task TurnAsync(CancellationToken stopping)
    {
        ranAt = clock.GetUtcNow();
        await scores.RefreshAsync(stopping);

        // The cheapest first: what steering takes off a node is not copied.
        await steering.TurnAsync(stopping);
        if (scores.Newest is { } board)
        {
            await plans.ObserveAsync(board, clock.GetUtcNow(), stopping);
        }

        foreach (var plan in await plans.InAsync([PlanState.Proposed], stopping))
        {
            if (plan.IsChosenByOperator && ranAt - plan.Log[^1].At > ManualProposalLasts)
            {
                await plans.ChangeAsync(plan, PlanState.Expired, ranAt.Value, By, "was not approved within a week", null, stopping);
            }
        }

        if (!settings.Now.Values.PlanAfterForecast)
        {
            return;
        }

        // A manual plan is checked when it is approved. The planner could not replace one that a node's restart had made stale.
        foreach (var waiting in (await plans.InAsync([PlanState.Proposed], stopping)).Where(plan => !plan.IsChosenByOperator))
        {
            if (await WhyStaleAsync(waiting, stopping) is { Count: > 0 } failures)
            {
                await plans.ChangeAsync(waiting, PlanState.Stale, clock.GetUtcNow(), By, string.Join("; ", failures), null, stopping);
            }
        }

        if (await maker.PlanAsync(stopping) is var (id, verdict))
        {
            await MaybeApproveAsync(id, verdict, stopping);
        }
    }

    // After a restart, the planner would withdraw a proposed plan whose nodes look idle, or whose peak the restored forecast lacks.
    private async Task<bool> AwaitsFirstReportsAsync(ScoreBoard board, CancellationToken stopping)
    {
        firstScoredAt ??= realTime.GetTimestamp();
        if (realTime.GetElapsedTime(firstScoredAt.Value) >= FirstReportsWithin)
        {
            return false;
        }

        var awaitsForecast = scores.HasRestoredForecast && !board.IsOverNow;
        return (await plans.InAsync([PlanState.Proposed], stopping))
            .Any(plan => check.UnreportedNode(plan) is not null || (awaitsForecast && plan.Plan.Kind == Planner.Predictive));
    }

    // A plan that cannot be checked holds as little as one that fails the check, and must not keep newer ones from being made.
    private async Task<IReadOnlyList<string>> WhyStaleAsync(StoredPlan waiting, CancellationToken stopping)
    {
        try
        {
            return await check.FailuresAsync(waiting, stopping);
        }
        catch (Exception e) when (OwnFault.Is(e, stopping))
        {
            Unchecked(log, waiting.Id, e);
            return [$"its preconditions could not be checked ({OwnFault.Words(e)})"];
        }
    }

    // In its own time: what the policy was asked about is when each move begins.
    private async Task MaybeApproveAsync(string id, AutoApplyVerdict verdict, CancellationToken stopping)
    {
        if (await plans.FindAsync(id, stopping) is { State: PlanState.Proposed } plan)
        {
            // The past does not say when the next overload comes, so a plan for it starts at once.
            var when = plan.IsForPast ? PlanTiming.At : PlanTiming.Trough;
            await desk.ScheduleAsync(plan.Id, plan.Etag, when, null, StoredPlan.PolicyPrefix + verdict.Policy, verdict.Verdict, stopping);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not check plan {Plan}; marking it stale")]
    private static partial void Unchecked(ILogger logger, string plan, Exception exception);

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not save a plan; planning resumes after the next forecast")]
    private static partial void Failed(ILogger logger, Exception exception);
}
