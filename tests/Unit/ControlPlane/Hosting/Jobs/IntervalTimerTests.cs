using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Hosting.Jobs;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Hosting.Jobs;

public sealed class IntervalTimerTests
{
    private readonly WatchedTime real = new();
    private Task<TimeSpan>? wait;

    [Theory]
    [InlineData(5, 1)]
    [InlineData(45, 1)]
    [InlineData(45, 7)]
    [InlineData(45, 144)]
    [InlineData(1440, 600)]
    public async Task A_scheduled_forecast_starts_from_the_bucket_that_just_ended(double minutes, double speed)
    {
        var clock = TestClock.Model(real, speed);
        real.Advance(TimeSpan.FromSeconds(3));
        var first = TestClock.Start.AddMinutes(minutes - (TestClock.Start.TimeOfDay.TotalMinutes % minutes));

        for (var k = 0; k < 3; k++)
        {
            // A new timer each time, as after a restart.
            await TickAsync(ForecastTimer(clock, minutes));

            Assert.Equal(first.AddMinutes(k * minutes), ForecastInput.Floor(ForecastSchedule.ReportedUntil(clock)));
            real.Advance(TimeSpan.FromSeconds(4));
        }
    }

    [Theory]
    [InlineData(7)]
    [InlineData(2.5)]
    [InlineData(100)]
    public async Task Ticks_are_exactly_one_interval_apart(double minutes)
    {
        var (timer, ticks) = (ForecastTimer(TestClock.Model(real), minutes), new List<DateTimeOffset>());

        for (var k = 0; k < 4; k++)
        {
            await TickAsync(timer);
            ticks.Add(real.GetUtcNow());
        }

        Assert.Equal([minutes, minutes, minutes], ticks.Zip(ticks.Skip(1), (a, b) => (b - a).TotalMinutes));
    }

    [Fact]
    public async Task A_clock_that_is_set_back_does_not_stall_the_timer()
    {
        var tick = new IntervalTimer(TimeSpan.FromMinutes(5), real.GetUtcNow, 1, real).WaitAsync(TestContext.Current.CancellationToken);
        real.SetClock(TimeSpan.FromDays(-1));

        await PassUntilAsync(tick);

        Assert.Equal(TestClock.Start.AddDays(-1).AddMinutes(5), real.GetUtcNow());
    }

    [Theory]
    [InlineData(45, 1, 45)]
    [InlineData(7, 20, 7)]
    [InlineData(36, 144, 36)]
    [InlineData(5, 60, 15)]
    [InlineData(5, 144, 40)]
    public void Only_the_minimum_in_real_time_changes_the_interval(double configured, double speed, double expected) =>
        Assert.Equal(expected, ForecastSchedule.IntervalMinutes(new JobsOptions { ForecastMinutes = configured }, speed));

    private IntervalTimer ForecastTimer(ModelClock clock, double minutes) =>
        new(TimeSpan.FromMinutes(minutes), () => ForecastSchedule.ReportedUntil(clock), clock.Factor, real);

    private Task TickAsync(IntervalTimer timer) => PassUntilAsync(timer.WaitAsync(TestContext.Current.CancellationToken));

    private async Task PassUntilAsync(Task tick)
    {
        while (await Task.WhenAny(tick, wait ??= real.NextWaitAsync()) != tick)
        {
            var duration = await wait;
            wait = null;
            real.Advance(duration);
        }

        await tick;
    }
}
