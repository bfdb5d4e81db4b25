using Hangfire;
using Hangfire.InMemory;
using Hangfire.Logging;
using Hangfire.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ShardConsole.ControlPlane.Hosting.Jobs;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Hosting.Jobs;

/// <summary>Runs alone, because every host that starts replaces Hangfire's global configuration.</summary>
[CollectionDefinition(DisableParallelization = true)]
[Collection(typeof(ScheduledJobTests))]
public sealed class ScheduledJobTests
{
    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    [Theory]
    [InlineData(5, 1, "2 */5 * * * *", "Forecast every five minutes")]
    [InlineData(1, 1, "2 * * * * *", "Forecast every minute")]
    [InlineData(60, 1, "2 0 * * * *", "Forecast every 60 minutes")]
    [InlineData(360, 1, "2 0 */6 * * *", "Forecast every 360 minutes")]
    [InlineData(1440, 1, "2 0 0 * * *", "Forecast every 1440 minutes")]
    [InlineData(45, 1, null, "Forecast every 45 minutes")]
    [InlineData(2.5, 1, null, "Forecast every 2.5 minutes")]
    [InlineData(5, 60, null, "Forecast every 15 minutes of model time")]
    public void Hangfire_gets_every_schedule_that_cron_can_express(double minutes, double speed, string? cron, string title)
    {
        var job = Forecast(minutes, TestClock.Model(TestClock.Real(), speed));

        Assert.Equal((cron, title), (job.Cron, job.Title));
    }

    [Fact]
    public void Hangfire_schedules_the_trimming_too() =>
        Assert.Equal("*/10 * * * *", ScheduledJob.Trim(new JobsOptions(), TimeProvider.System).Cron);

    [Fact]
    public void The_next_run_follows_the_last_reports_however_far_model_time_is_ahead()
    {
        using var storage = new InMemoryStorage();
        var random = new Random(74);
        foreach (var minutes in random.GetItems<int>([1, 2, 5, 12, 30, 60, 120, 480, 1440], 60))
        {
            var anchor = ModelClockAnchor.Fresh(TestClock.Start, 1) with { Model = TestClock.Start.AddDays(random.NextDouble() * 90) };
            var job = Forecast(minutes, new ModelClock(TimeProvider.System, anchor));

            job.Register(new RecurringJobManager(storage));

            var next = NextRun(storage, job)!.Value;
            var reported = anchor.ToModel(next - ForecastSchedule.ReportDelay);
            Assert.InRange(reported.UtcTicks % job.Interval.Ticks, 0, TimeSpan.TicksPerSecond);
            Assert.True(next <= Now + job.Interval, $"{job.Cron} skips a run.");
        }
    }

    [Fact]
    public void A_lost_schedule_is_restored_in_memory()
    {
        using var storage = new InMemoryStorage();
        AssertRestored(storage);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_lost_schedule_is_restored_in_PostgreSQL() =>
        AssertRestored(PostgresJobs.Storage(PostgresServer.Open(PostgresServer.Shared.CreateMigrated())));

    [Fact]
    public void Hangfire_can_create_a_logger_after_its_host_is_disposed()
    {
        using (var host = new ServiceCollection().AddLogging(logging => logging.AddConsole()).AddJobs(new()).BuildServiceProvider())
        {
            host.GetRequiredService<JobStorage>();
            Assert.True(LogProvider.GetLogger("before").IsErrorEnabled());
        }

        Assert.False(LogProvider.GetLogger("after").IsErrorEnabled());
    }

    private static void AssertRestored(JobStorage storage)
    {
        var (job, recurring) = (Forecast(5, TestClock.Model(TestClock.Real())), new RecurringJobManager(storage));

        // Version 0.3.0 stored the job without a schedule.
        (job with { Cron = null }).Register(recurring);
        Assert.Null(NextRun(storage, job));
        job.Register(recurring);
        Assert.NotNull(NextRun(storage, job));
        Assert.False(job.Restore(storage, recurring, Now));

        recurring.RemoveIfExists(job.Id);
        Assert.True(job.Restore(storage, recurring, Now));
        Assert.NotNull(NextRun(storage, job));

        // What a clock that was a day ahead leaves behind.
        using var connection = storage.GetConnection();
        connection.SetRangeInHash($"recurring-job:{job.Id}", [new("NextExecution", $"{Now.AddDays(1).UtcDateTime:O}")]);
        Assert.True(job.Restore(storage, recurring, Now));
        Assert.True(NextRun(storage, job) <= Now + job.Interval);
    }

    private static ScheduledJob Forecast(double minutes, ModelClock clock) =>
        ScheduledJob.Forecast(new JobsOptions { ForecastMinutes = minutes }, clock, TestClock.Real());

    private static DateTimeOffset? NextRun(JobStorage storage, ScheduledJob job)
    {
        using var connection = storage.GetConnection();
        return connection.GetRecurringJobs([job.Id]).Single().NextExecution;
    }
}
