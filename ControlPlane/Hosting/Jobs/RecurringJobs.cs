using Hangfire;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;

namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>
/// Registers the recurring jobs with Hangfire, and triggers those whose schedule cron cannot express. It also loads the last forecast,
/// and triggers a new one as soon as the cluster is known, and when the calendar or the model changes.
/// </summary>
internal sealed partial class RecurringJobs(
    IEnumerable<ScheduledJob> jobs, IRecurringJobManager recurring, JobStorage storage, ForecastJob forecast, ForecastStore store,
    HistoryStore history, JobsOptions options, AuditTrail audit, SettingsStore settings, TimeProvider realTime, ILogger<RecurringJobs> log)
    : BackgroundService
{
    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        await store.LoadAsync(stopping);
        await forecast.RecallAsync(stopping);
        foreach (var job in jobs)
        {
            job.Register(recurring);
        }

        if (forecast.Interval != TimeSpan.FromMinutes(options.ForecastMinutes))
        {
            IntervalRaised(log, forecast.Interval.TotalMinutes, options.ForecastMinutes, options.ForecastMinSeconds);
        }

        var timers = jobs.Where(job => job.Cron is null)
            .Select<ScheduledJob, Func<CancellationToken, Task>>(job => stop => RepeatAsync(job.Id, job.Timer, stop));
        await SteadyWork.TogetherAsync(stopping, [FollowInputsAsync, KeepScheduledAsync, .. timers]);
    }

    private async Task KeepScheduledAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1), realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            foreach (var job in jobs)
            {
                Restore(job);
            }
        }
    }

    private void Restore(ScheduledJob job)
    {
        try
        {
            if (job.Restore(storage, recurring, realTime.GetUtcNow()))
            {
                Restored(log, job.Id);
            }
        }
#pragma warning disable CA1031 // Hangfire reports a lost database by several exceptions that have no common base.
        catch (Exception e)
        {
            NotChecked(log, job.Id, e.GetBaseException().Message);
        }
#pragma warning restore CA1031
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

    [LoggerMessage(Level = LogLevel.Warning, Message = "The {Job} job was deleted or had no run due, and is scheduled again")]
    private static partial void Restored(ILogger logger, string job);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not check the schedule of the {Job} job ({Reason}); retrying in a minute")]
    private static partial void NotChecked(ILogger logger, string job, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This run of the {Job} job is skipped: {Reason}")]
    private static partial void Skipped(ILogger logger, string job, string reason);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Forecasts run every {Minutes} model minutes instead of {Configured}: Jobs:ForecastMinSeconds is {Seconds} real seconds")]
    private static partial void IntervalRaised(ILogger logger, double minutes, double configured, int seconds);
}
