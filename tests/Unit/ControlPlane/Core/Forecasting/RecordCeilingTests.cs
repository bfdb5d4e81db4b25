using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>No forecast lies far above all that its series has shown, unless a trend leads there.</summary>
public sealed class RecordCeilingTests
{
    private const int Day = 288, Hour = 12;

    [Theory]
    [InlineData(0, 12)]
    [InlineData(12, 200, Traits = ["Tier", "Slow"])]
    public void Bursts_idle_stretches_new_levels_and_new_tenants_are_no_reason(int first, int count)
    {
        foreach (var seed in Enumerable.Range(first, count))
        {
            var values = Untidy(new Random(seed));
            var (path, record) = (Forecast(values), values.Max());

            Assert.True(path.Mean.Zip(path.Reserve, (mean, reserve) => mean + reserve).Max() <= 1.5 * record, $"the mean of seed {seed}");
            Assert.True(Enumerable.Range(1, Day).Max(step => path.Quantile(step, 6)) <= 1.7 * record, $"the bound of seed {seed}");
        }
    }

    [Fact]
    public void Hourly_bursts_do_not_grow_with_a_floor_that_has_just_risen()
    {
        var random = new Random(1);
        float[] values =
        [
            .. Enumerable.Range(0, 6 * Day)
                .Select(i => (i % Hour == 1 ? 25 : i < (6 * Day) - (3 * Hour) ? 0.5f : 3) * (0.9f + (0.2f * random.NextSingle()))),
        ];

        Assert.InRange(Forecast(values).Point.Max(), 20, 1.1 * values.Max());
    }

    [Fact]
    public void A_lasting_trend_sets_a_new_record()
    {
        float[] values = [.. Enumerable.Range(0, 14 * Day).Select(i => 100 + (0.05f * i) + (10 * MathF.Sin(2 * MathF.PI * i / Day)))];

        Assert.InRange(Forecast(values).Point.Max() / values.Max(), 1.02, 1.15);
    }

    [Theory]
    [InlineData(0, 6, 5)]
    [InlineData(0, 30, 23)]
    [InlineData(0.5f, 30, 23)]
    public void A_tenant_that_has_woken_stays_awake_for_about_as_long_again(float floor, int hoursAwake, int hoursAhead)
    {
        var random = new Random(hoursAwake);
        float[] values =
        [
            .. Enumerable.Range(-20 * Day, (20 * Day) + (hoursAwake * Hour))
                .Select(i => (i < 0 ? floor : 50) * (0.9f + (0.2f * random.NextSingle()))),
        ];

        Assert.All(Forecast(values).Point.Take(hoursAhead * Hour), load => Assert.InRange(load, 25, 60));
    }

    [Fact]
    public void An_idle_series_is_forecast_as_idle() => Assert.All(Forecast(new float[3 * Day]).Point, load => Assert.Equal(0, load));

    private static ForecastPath Forecast(float[] values)
    {
        var (core, state) = (new StreamCore(new StreamOptions()), new SeriesState(Cadence.Of(300, Day)));
        Array.ForEach(values, value => SeriesIntake.Push(state, value));
        core.Fit(state);
        core.Forecast(state, core.PathOf(Day));
        return core.PathOf(Day);
    }

    private static float[] Untidy(Random random)
    {
        var (length, period) = (random.Next(2 * Day, 10 * Day), new[] { Hour, 3 * Hour, Day, 0 }[random.Next(4)]);
        var (height, swing) = (5 + (45 * random.NextSingle()), random.NextSingle());
        var values = new float[length];
        for (var i = 0; i < length; i++)
        {
            var isBurst = period > 0 ? i % period < 1 + (period / 24) : random.Next(60) == 0;
            values[i] = (isBurst ? height : 0) + 0.5f + (0.4f * swing * MathF.Sin(2 * MathF.PI * i / Day));
        }

        var recently = length - random.Next(2, Day);
        if (random.Next(2) == 0)
        {
            var rise = 0.3f * height * random.NextSingle();
            values = [.. values.Select((value, i) => i >= recently ? value + rise : value)];
        }

        if (random.Next(2) == 0)
        {
            var idleFrom = random.Next(3) == 0 ? 0 : recently - random.Next(Hour, Day);
            Array.Clear(values, idleFrom, recently - idleFrom);
        }

        return Array.ConvertAll(values, value => value * (0.85f + (0.3f * random.NextSingle())));
    }
}
