using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Cycles;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class CycleTests
{
    private const int Day = Histories.Day;

    private static readonly CancellationToken Never = CancellationToken.None;

    [Theory]
    [InlineData(60, 4018)]
    [InlineData(60, 238)]
    [InlineData(12, 238)]
    [InlineData(12, 46)]
    public void The_next_run_of_a_job_is_forecast(int period, int length)
    {
        var path = Forecast(Histories.Of(length, t => t % period == 0 ? 500 : 100 + (t * t % 7)), 3);

        Assert.Equal(5 * period, path.Cycles[0].PeriodMinutes);
        Assert.InRange(path.Point[1], 95, 110);
        Assert.InRange(path.Point[2], 490, 510);
    }

    [Theory]
    [InlineData(3, 12)]
    [InlineData(9.4, 4)]
    [InlineData(12, 40)]
    [InlineData(44.4, 8)]
    [InlineData(372, 4)]
    [InlineData(576, 4)]
    public void A_cycle_on_a_daily_season_is_forecast_better_than_by_repeating_it(double period, int repetitions)
    {
        var (length, lag) = ((int)Math.Ceiling(period * repetitions), (int)Math.Round(period));
        var horizon = Math.Min(Day, length / 2);
        var load = Histories.Of(length + horizon, t => Histories.Daily(t, 1) + Job(t, period, Math.Max(1, period / 6)), 0.1);

        var path = Forecast(load[..length], horizon);

        var steps = Enumerable.Range(0, horizon).ToArray();
        var own = steps.Sum(k => Math.Abs(load[length + k] - path.Point[k]));
        var repeated = steps.Sum(k => Math.Abs(load[length + k] - load[length - lag + (k % lag)]));
        Assert.Equal(5 * period, Assert.Single(path.Cycles).PeriodMinutes, 0.05 * period);
        Assert.InRange(own / repeated, 0, 1.05);
    }

    [Fact]
    public void Two_jobs_are_both_found() => Assert.Equal(
        [35.0, 300], Periods(Histories.Of(4 * Day, t => 100 + Job(t, 60, 2) + (0.3 * Job(t, 7, 1)), 0.1)).Order());

    [Fact]
    public void Gaps_and_a_wild_value_do_not_hide_a_cycle()
    {
        var random = new Random(2);
        var load = Histories.Of(3 * Day, t => random.Next(6) == 0 || t is > 500 and < 640 ? double.NaN : 100 + Job(t, 20, 1), 0.1);
        load[^50] = 100_000;

        var path = Forecast(load, 20);

        Assert.Equal(100, Assert.Single(path.Cycles).PeriodMinutes);
        Assert.InRange(path.Point[16], 420, 580);
    }

    [Fact]
    public void The_interval_is_wide_where_the_size_of_a_job_varies_and_narrow_elsewhere()
    {
        var random = new Random(3);

        var path = Forecast(Histories.Of(3 * Day, t => 100 + (Job(t, 12, 1) * (0.6 + (0.8 * random.NextDouble()))), 0.05), Day);

        double Width(int step) => path.Quantile(step, 6) - path.Quantile(step, 0);
        Assert.All([1, 13, 145], step => Assert.InRange(Width(step), 150, 600));
        Assert.All([6, 18, 150], step => Assert.InRange(Width(step), 5, 70));
    }

    [Theory]
    [InlineData("noise")]
    [InlineData("walk")]
    [InlineData("thin")]
    [InlineData("two daily peaks")]
    [InlineData("weekends")]
    [InlineData("constant")]
    public void Load_without_a_cycle_gets_none(string kind)
    {
        var (random, level) = (new Random(4), 100.0);
        var load = Histories.Of(22 * Day, noise: kind == "constant" ? 0 : 0.1, value: t => kind switch
        {
            "walk" => level *= 0.97 + (0.06 * random.NextDouble()),
            "thin" => random.Next(30) == 0 ? 10 : 0,
            "two daily peaks" => Histories.Daily(t) + (0.3 * Histories.Daily((2 * t) + 40)),
            "weekends" => Histories.Daily(t) * (t / Day % 7 >= 5 ? 0.3 : 1),
            _ => 100,
        });

        Assert.All([1, 5, 40, 200, 700, 2500, load.Length], length => Assert.Empty(Periods(load[..length])));
    }

    [Fact]
    public void A_segment_gains_a_cycle_that_begins_and_loses_it_after_it_ends()
    {
        var load = Histories.Of(4 * Day, t => 100 + (t is >= 2 * Day and < 3 * Day ? Job(t, 12, 1) : 0), 0.1);
        var fleet = Fit(load[..(2 * Day)]);
        Assert.Empty(fleet.Report(null)!.Cycles);

        Advance(fleet, load[(2 * Day)..((2 * Day) + 48)]);

        Assert.Equal("1 h", Assert.Single(fleet.Report([0])!.Cycles).Period);
        Assert.InRange(fleet.Forecast(Never)[0].Mean[0], 420, 580);

        Advance(fleet, load[((2 * Day) + 48)..]);

        Assert.Empty(fleet.Report(null)!.Cycles);
        Assert.InRange(fleet.Forecast(Never)[0].Mean[0], 80, 140);
    }

    [Fact]
    public void Skill_is_measured_against_yesterday_with_its_cycle()
    {
        var report = Fit(Histories.Of(4 * Day, t => 100 + Job(t, 60, 10), 0.1)).Report(null)!;

        Assert.InRange(report.Skill, 0.85, 1);
        Assert.Contains(Experts.Names[Experts.Cycle], report.Horizons[0].Weights.Keys);
    }

    [Theory]
    [InlineData("last", 100)]
    [InlineData("cycle", 500)]
    public void Only_the_cycle_model_keeps_the_cycles_when_it_is_forced(string model, double expected)
    {
        var path = Forecast(Histories.Of(120, t => 100 + Job(t, 12, 1)), 1, new StreamOptions { Forced = Experts.NumberOf(model) });

        Assert.Equal(expected, path.Point[0], 5.0);
    }

    [Fact]
    public void Cycles_survive_a_restart_bit_for_bit()
    {
        var load = Histories.Of(Day + 60, t => 100 + Job(t, 9.4, 2), 0.1);
        var fleet = Fit(load[..Day]);
        var restored = Read(Bytes(fleet));

        Advance(fleet, load[Day..]);
        Advance(restored, load[Day..]);

        Assert.NotEmpty(restored.Report(null)!.Cycles);
        Assert.Equal(Bytes(fleet), Bytes(restored));
    }

    [Theory]
    [InlineData(15, "15 min")]
    [InlineData(37.5, "37 min 30 s")]
    [InlineData(300, "5 h")]
    [InlineData(222.4, "3 h 42 min")]
    [InlineData(3600, "2 d 12 h")]
    public void A_period_is_written_in_its_units(double minutes, string text) =>
        Assert.Equal(text, new DetectedCycle(minutes, 1, 1).Period);

    // 400 times the share of step t in which a job of this duration runs.
    private static double Job(int t, double period, double duration)
    {
        double Until(double time) => (Math.Floor(time / period) * duration) + Math.Min(duration, time % period);
        return 400 * (Until(t + 1) - Until(t));
    }

    private static SeriesState State(float[] load)
    {
        var state = new SeriesState(Cadence.Of(300, Day));
        Array.ForEach(load, value => SeriesIntake.Push(state, value));
        return state;
    }

    private static IEnumerable<double> Periods(float[] load) => new CycleFinder().Find(State(load)).Select(c => 5 * c.Period);

    private static ForecastPath Forecast(float[] load, int horizon, StreamOptions? options = null)
    {
        var (core, state, path) = (new StreamCore(options ?? new StreamOptions()), State(load), new ForecastPath(horizon));
        core.Fit(state);
        core.Forecast(state, path);
        return path;
    }

    private static FleetForecaster Fit(float[] load) =>
        FleetForecaster.Fit(new ForecastInput(LoadMetric.Cpu, Histories.Now, [load], []), new StreamOptions(), Never);

    private static void Advance(FleetForecaster fleet, float[] load) => fleet.Advance([.. load.Select(value => new[] { value })], Never);

    private static FleetForecaster Read(byte[] bytes) =>
        FleetForecaster.Read(new BinaryReader(new MemoryStream(bytes)), new StreamOptions())!;

    private static byte[] Bytes(FleetForecaster fleet)
    {
        var stream = new MemoryStream();
        fleet.Write(new BinaryWriter(stream));
        return stream.ToArray();
    }
}
