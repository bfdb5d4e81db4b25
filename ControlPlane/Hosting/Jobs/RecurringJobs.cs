using Hangfire;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;

namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>
/// Registers the recurring jobs at every start and triggers them on time; Hangfire runs and records them. It also loads the last forecast,
/// and triggers a new one as soon as the cluster is known, and when the calendar or the model changes.
/// </summary>
internal sealed partial class RecurringJobs(
    IRecurringJobManager recurring, ForecastJob forecast, ForecastStore store, HistoryStore history, JobsOptions options, ModelClock clock,
    AuditTrail audit, SettingsStore settings, TimeProvider realTime, ILogger<RecurringJobs> log) : BackgroundService
{
    private const string TrimId = "trim";

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        await store.LoadAsync(stopping);
        await forecast.RecallAsync(stopping);
        recurring.AddOrUpdate<ForecastJob>(JobSchedule.ForecastId, job => job.RunTurnAsync(CancellationToken.None), Cron.Never());
        recurring.AddOrUpdate<TrimJob>(TrimId, job => job.RunTurnAsync(), Cron.Never());
        if (forecast.Interval != TimeSpan.FromMinutes(options.ForecastMinutes))
        {
            IntervalRaised(log, forecast.Interval.TotalMinutes, options.ForecastMinutes, options.ForecastMinSeconds);
        }

        // The forecast follows the reported time: at the end of a bucket itself, it would still start from the bucket before.
        var forecasts = new IntervalTimer(forecast.Interval, () => ForecastSchedule.ReportedUntil(clock), clock.Factor, realTime);
        var trims = new IntervalTimer(TimeSpan.FromMinutes(options.TrimMinutes), realTime.GetUtcNow, 1, realTime);
        await SteadyWork.TogetherAsync(
            stopping, FollowInputsAsync, stop => RepeatAsync(JobSchedule.ForecastId, forecasts, stop),
            stop => RepeatAsync(TrimId, trims, stop));
    }

    private async Task FollowInputsAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), realTime);
        var gate = new ChangeGate(realTime);
        int? seen = null;
        do
        {
            try
            {
                if (history.SegmentCount > 0 && gate.Opens((audit.Version, settings.Now))
                    && forecast.InputsVersion is var version && version != seen)
                {
                    seen = version;
                    Trigger(JobSchedule.ForecastId);
                }
            }
            catch (System.Data.Common.DbException)
            {
                // The health check reports the database, and the next tick reads it again.
            }
        }
        while (await timer.WaitForNextTickAsync(stopping));
    }

    private async Task RepeatAsync(string job, IntervalTimer timer, CancellationToken stopping)
    {
        while (true)
        {
            await timer.WaitAsync(stopping);
            Trigger(job);
        }
    }

    private void Trigger(string job)
    {
        if (JobSchedule.TryTrigger(recurring, job) is { } reason)
        {
            Skipped(log, job, reason);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This run of the {Job} job is skipped: {Reason}")]
    private static partial void Skipped(ILogger logger, string job, string reason);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Forecasts run every {Minutes} model minutes instead of {Configured}: Jobs:ForecastMinSeconds is {Seconds} real seconds")]
    private static partial void IntervalRaised(ILogger logger, double minutes, double configured, int seconds);
}
