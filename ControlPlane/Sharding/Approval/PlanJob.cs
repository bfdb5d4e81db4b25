using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// After each forecast, and when load over a limit is measured that was not foreseen: keeps what the last plan has brought, looks whether proposed plans still hold, makes a new one, and lets
/// the policies decide. Forecasts that come meanwhile are merged. In between it steers, and where policies act it plans again for load that stays over a limit.
/// </summary>
internal sealed partial class PlanJob(
    ForecastStore forecasts, ScoreKeeper scores, PlanStore plans, PlanMaker maker, PlanDesk desk, PlanCheck check, SteeringDesk steering,
    SettingsStore settings, ModelClock clock, TimeProvider realTime, ILogger<PlanJob> log) : BackgroundService
{
    /// <summary>Name under which the planner itself acts.</summary>
    public const string By = "planner";

    private readonly SemaphoreSlim due = new(0, 1);
    private readonly RebalanceWatch rebalancing = new(maker, plans, settings, clock);
    private int hasNews;
    private DateTimeOffset nextLook = DateTimeOffset.MinValue;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        forecasts.Changed += OnForecast;
        scores.Surprised += OnForecast;
        scores.Refreshed += Wake;
        try
        {
            while (true)
            {
                await due.WaitAsync(stopping);
                await (Interlocked.Exchange(ref hasNews, 0) == 1 ? TurnAsync(stopping) : LookAsync(stopping));
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The program stops.
        }
        finally
        {
            forecasts.Changed -= OnForecast;
            scores.Surprised -= OnForecast;
            scores.Refreshed -= Wake;
        }
    }

    /// <summary>What is done when scores were made anew without a new forecast. Where only people approve, no plan comes of it: they could not follow one a minute.</summary>
    internal async Task LookAsync(CancellationToken stopping)
    {
        var values = settings.Now.Values;
        if (values is { AutoApply: true, PlanAfterForecast: true } && values.Policies.Any(p => p.Enabled) && scores.Newest is { IsOverNow: true } && clock.GetUtcNow() >= nextLook)
        {
            await TurnAsync(stopping);
            return;
        }

        try
        {
            await steering.TurnAsync(stopping);
        }
        catch (Exception e) when (IsOfDatabase(e))
        {
            Failed(log, e);
        }
    }

    /// <summary>What is done after a forecast. Not more than one at a time.</summary>
    internal async Task TurnAsync(CancellationToken stopping)
    {
        try
        {
            nextLook = clock.GetUtcNow().AddSeconds(settings.Now.Planning.LookSeconds);
            await scores.RefreshAsync(stopping);

            // The cheapest first: what steering takes off a node is not copied.
            await steering.TurnAsync(stopping);
            if (scores.Newest is { } board)
            {
                await plans.ObserveAsync(board, clock.GetUtcNow(), stopping);
            }

            if (!settings.Now.Values.PlanAfterForecast)
            {
                return;
            }

            foreach (var waiting in await plans.InAsync([PlanState.Proposed], stopping))
            {
                if (await WhyStaleAsync(waiting, stopping) is { Count: > 0 } failures)
                {
                    await plans.ChangeAsync(waiting, PlanState.Stale, clock.GetUtcNow(), By, string.Join("; ", failures), null, stopping);
                }
            }

            await ReleaseOvertakenAsync(stopping);

            // One that waits for a person since before may say that something is due by now; what policies go by is the newest look.
            var since = clock.GetUtcNow();
            var made = await maker.MakeAsync(By, null, stopping);
            if (made.Id is not null && await plans.FindAsync(made.Id, stopping) is { State: PlanState.Proposed } plan && plan.Plan.MadeAt >= since
                && plan.Plan.Kind != RebalancePlanner.Kind)
            {
                await AutoApplyAsync(plan, stopping);
            }

            await RebalanceAsync(stopping);
        }
        catch (Exception e) when (IsOfDatabase(e))
        {
            // The next forecast brings the next turn; this one's plan is lost, which costs one interval.
            Failed(log, e);
        }
    }

    // A scheduled plan counts as done, so no other would answer a peak that comes early. A time that a person chose is kept.
    private async Task ReleaseOvertakenAsync(CancellationToken stopping)
    {
        foreach (var plan in await plans.InAsync([PlanState.Scheduled], stopping))
        {
            var isByPolicy = settings.Now.Values.Policies.Any(policy => plan.Log[^1].By == ActorOf(policy.Name));
            if (isByPolicy && plan.Plan.Kind == Planner.Predictive && plan.StartAt > clock.GetUtcNow()
                && await check.IsOvertakenAsync(plan, stopping))
            {
                await plans.ChangeAsync(plan, PlanState.Stale, clock.GetUtcNow(), By, "the overload began before its start", null, stopping);
            }
        }
    }

    private static string ActorOf(string? policy) => $"policy {policy}";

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

    // A policy schedules a low-priority plan whole, and only when it is new: an operator who unschedules it is not overruled.
    private async Task RebalanceAsync(CancellationToken stopping)
    {
        if (await rebalancing.CheckAsync(stopping) is { } id && await plans.FindAsync(id, stopping) is { State: PlanState.Proposed } plan
            && AutoApply.Decide(settings.Now.Values, plan.Facts, clock.GetUtcNow()) is { Approves: true } verdict)
        {
            await desk.ScheduleAsync(plan.Id, plan.Etag, PlanTiming.Trough, null, ActorOf(verdict.Policy), verdict.Verdict, stopping);
        }
    }

    private async Task AutoApplyAsync(StoredPlan plan, CancellationToken stopping)
    {
        var verdict = AutoApply.Decide(settings.Now.Values, plan.Facts, clock.GetUtcNow());
        if (!verdict.Approves || !PlanMaker.IsDue(plan.Plan, settings.Now.Scoring, clock.GetUtcNow()))
        {
            return;
        }

        // What is not due yet is left to the plans of newer forecasts.
        var part = DuePart.Of(plan.Plan, clock.GetUtcNow(), TimeSpan.FromMinutes(settings.Now.Scoring.ForecastMaxAgeMinutes));
        if (part.Count < plan.Plan.Moves.Length + plan.Plan.Transfers.Length)
        {
            var made = await maker.MakeFromAsync(By, plan, part.Moves, part.Transfers, null, stopping);
            if (made.Id is null || await plans.FindAsync(made.Id, stopping) is not { State: PlanState.Proposed } due)
            {
                return;
            }

            plan = due;
        }

        // In its own time: what the policy was asked about is when each move begins.
        await desk.ScheduleAsync(plan.Id, plan.Etag, PlanTiming.Trough, null, ActorOf(verdict.Policy), verdict.Verdict, stopping);
    }

    private static bool IsOfDatabase(Exception e) => e is Microsoft.EntityFrameworkCore.DbUpdateException or System.Data.Common.DbException;

    private void OnForecast()
    {
        Volatile.Write(ref hasNews, 1);
        Wake();
    }

    private void Wake()
    {
        try
        {
            due.Release();
        }
        catch (SemaphoreFullException)
        {
            // A turn is due already.
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not check plan {Plan}; marking it stale")]
    private static partial void Unchecked(ILogger logger, string plan, Exception exception);

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not save a plan; planning resumes after the next forecast")]
    private static partial void Failed(ILogger logger, Exception exception);
}
