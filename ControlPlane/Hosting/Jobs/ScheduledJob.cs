using Hangfire;
using Hangfire.Common;
using Hangfire.Storage;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;

namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>A recurring job and its schedule.</summary>
/// <param name="Title">Its name in the dashboard.</param>
/// <param name="Cron">Hangfire's schedule; null if cron cannot express it, and <paramref name="Timer"/> triggers the job.</param>
internal sealed record ScheduledJob(string Id, string Title, Job Work, TimeSpan Interval, string? Cron, IntervalTimer Timer)
{
    public static ScheduledJob Forecast(JobsOptions options, ModelClock clock, TimeProvider realTime)
    {
        var interval = TimeSpan.FromMinutes(ForecastSchedule.IntervalMinutes(options, clock.Factor));
        var isRealTime = clock.Factor == 1;

        // A run waits for the last reports of a bucket. Model time stays ahead of real time in a folder that once had a fast clock.
        var now = realTime.GetUtcNow();
        var cron = isRealTime ? JobCron.Of(interval, now - clock.ToModel(now) + ForecastSchedule.ReportDelay) : null;
        return new ScheduledJob(
            JobSchedule.ForecastId, $"Forecast {Every(interval)}{(isRealTime ? "" : " of model time")}",
            Job.FromExpression<ForecastJob>(job => job.RunTurnAsync(CancellationToken.None)), interval, cron,
            new IntervalTimer(interval, () => ForecastSchedule.ReportedUntil(clock), clock.Factor, realTime));
    }

    public static ScheduledJob Trim(JobsOptions options, TimeProvider realTime)
    {
        var interval = TimeSpan.FromMinutes(options.TrimMinutes);
        return new ScheduledJob(
            "trim", $"Delete expired history {Every(interval)}", Job.FromExpression<TrimJob>(job => job.RunTurnAsync()), interval,
            JobCron.Of(interval, TimeSpan.Zero), new IntervalTimer(interval, realTime.GetUtcNow, 1, realTime));
    }

    public void Register(IRecurringJobManager recurring) =>
        recurring.AddOrUpdate(Id, Work, Cron ?? Hangfire.Cron.Never(), new RecurringJobOptions());

    /// <summary>
    /// Registers the job again if it would not run: it was deleted in the dashboard, Hangfire disabled it after errors, or the clock was
    /// set back. Returns whether it did.
    /// </summary>
    public bool Restore(JobStorage storage, IRecurringJobManager recurring, DateTimeOffset now)
    {
        using var connection = storage.GetConnection();
        var stored = connection.GetRecurringJobs([Id]).Single();

        // The second interval allows for a database whose clock is ahead.
        if (!stored.Removed && (Cron is null || stored.NextExecution <= now.UtcDateTime + (2 * Interval)))
        {
            return false;
        }

        recurring.RemoveIfExists(Id);
        Register(recurring);
        return true;
    }

    private static string Every(TimeSpan interval) => interval.TotalMinutes switch
    {
        1 => "every minute",
        5 => "every five minutes",
        10 => "every ten minutes",
        var minutes => $"every {minutes:0.##} minutes",
    };
}
