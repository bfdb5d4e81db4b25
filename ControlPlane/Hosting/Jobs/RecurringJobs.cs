using Hangfire;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;

namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>Registers the recurring jobs at every start (their storage forgets them), reads the last forecast back and makes a new one as soon as there is history.</summary>
internal sealed class RecurringJobs(IRecurringJobManager recurring, ForecastJob forecast, ForecastStore store, HistoryStore history, JobsOptions options, TimeProvider realTime, ILogger<RecurringJobs> log)
    : BackgroundService
{
    private static readonly RecurringJobOptions Utc = new() { TimeZone = TimeZoneInfo.Utc };

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        await store.LoadAsync(stopping);
        await forecast.RecallAsync(stopping);
        recurring.AddOrUpdate<ForecastJob>(JobSchedule.ForecastId, job => job.RunTurnAsync(CancellationToken.None), JobSchedule.Cron(forecast.PeriodSeconds), Utc);
        recurring.AddOrUpdate<TrimJob>("trim", job => job.RunTurnAsync(), JobSchedule.Cron(JobSchedule.Seconds(options.TrimMinutes, 1, 60)), Utc);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), realTime);
        while (history.SegmentCount == 0 && await timer.WaitForNextTickAsync(stopping))
        {
            // The first forecast of this run waits for the cluster, not for its turn.
        }

        recurring.Trigger(JobSchedule.ForecastId);
    }
}
