using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.History;

/// <summary>The size and precision of the rows that are kept, and the rows of older versions.</summary>
public sealed class StoredRowTests
{
    private const int Segments = 4099;

    [Fact]
    public void Minor_rates_take_a_byte_and_their_sum_stays()
    {
        var rates = Rates();
        (rates[7], rates[8], rates[9]) = (12_345, 0, float.NaN);

        var (data, read) = StoreAndRead(rates, LoadMetric.Reads);

        Assert.InRange(data.Length, 1, 1.2 * Segments);
        Assert.Equal([12_344, 0, float.NaN], read[7..10]);
        Assert.All(Enumerable.Range(10, Segments - 10), s => Assert.Equal(1, read[s] / rates[s], 0.0085));
        Assert.Equal(1, read[10..].Sum() / rates[10..].Sum(), 0.0003);
    }

    [Fact]
    public void Whole_arrays_are_coded_as_single_values_are()
    {
        float[] edges = [0, -0f, -1, float.NaN, float.PositiveInfinity, float.NegativeInfinity, float.MaxValue, 1e-9f, 1e-6f, 2047.6f];
        float[] values = [.. edges, .. Rates(), .. edges];

        Assert.Equal(values.Select(value => Quantised.Encode(value)), Quantised.Encode(values));
        Assert.Equal(values.Select(value => Quantised.Decode(Quantised.Encode(value))), PlaneCodec.Decode(PlaneCodec.Encode(values))![0]);
    }

    [Fact]
    public void Key_counts_stay_exact()
    {
        float[] keys = [.. Enumerable.Range(0, Segments).Select(s => s % 2048)];

        Assert.Equal(keys, StoreAndRead(keys, LoadMetric.Keys).Read);
    }

    [Fact]
    public void A_damaged_frame_is_none()
    {
        var data = StoreAndRead(Rates(), LoadMetric.Cpu).Data;

        Assert.Null(MetricFrame.Decode(data, Segments + 1));
        Assert.Null(MetricFrame.Decode(data[..^1], Segments));
        Assert.Null(MetricFrame.Decode([.. data[..500], (byte)(data[500] ^ 4), .. data[501..]], Segments));
    }

    [Fact]
    public void A_frame_of_format_1_is_read()
    {
        // Means 8 and 0.5, maxima 16 and 1, 256 and 0 seconds.
        var frame = MetricFrame.Decode(Convert.FromHexString("010302000000" + "00" + "5C4C60507000" + "000000000000"), 2)!;

        Assert.Equal([8, float.NaN], [frame.Mean(0, LoadMetric.Cpu, 300), frame.Mean(1, LoadMetric.Cpu, 300)]);
    }

    [Fact]
    public async Task Past_forecasts_have_their_bands_whether_derived_or_of_format_1()
    {
        using var database = new TestDatabase();
        var (store, at) = (new ForecastStore(database, new HistoryOptions()), TestClock.Start);
        await using (var db = database.CreateDbContext())
        {
            var old = PlaneCodec.Encode([4, 0], [1, 0], [3, 0], [9, 0]);
            db.Forecasts.Add(new ForecastRow { Lead = 1, Metric = (byte)LoadMetric.Reads, Target = at.ToUnixTimeSeconds(), Data = old });
            await db.SaveChangesAsync(TestContext.Current.CancellationToken);
        }

        static float[][] All(float value) => [.. Enumerable.Repeat<float[]>([value, 0], ForecastSteps.Count)];
        var frame = new ForecastFrame(
            at, LoadMetric.Cpu, ForecastSteps.Starts(at), ForecastSteps.Spans(), All(8), All(2), All(7), All(20), ["a", "zero"], [1, 1]);
        var cpu = new ForecastResult(frame, new ForecastRisk(All(1), []), new ForecastSkill(0, 0), [0, 0], 1);
        await store.SaveAsync([cpu, ForecastEngine.Derive(cpu, [[1], [0]], LoadMetric.Reads, [[3], [0]])], default);

        async Task<IEnumerable<float[]>> KeptAsync(LoadMetric metric) =>
            (await store.KeptAsync(metric, 1, at, at.AddDays(1), default)).Select(s => (float[])[.. s.Mean, .. s.Q10, .. s.Q90]);
        Assert.Equal([[8, 0, 2, 0, 20, 0]], await KeptAsync(LoadMetric.Cpu));
        Assert.Equal([[4, 0, 1, 0, 9, 0], [24, 0, 6, 0, 60, 0]], await KeptAsync(LoadMetric.Reads));
    }

    private static float[] Rates()
    {
        var random = new Random(1);
        return [.. Enumerable.Range(0, Segments).Select(_ => (float)Math.Exp(3 * random.NextDouble()))];
    }

    private static (byte[] Data, float[] Read) StoreAndRead(float[] values, LoadMetric metric)
    {
        var frame = new MetricFrame(Segments);
        for (var s = 0; s < Segments; s++)
        {
            frame.Add(s, values[s], 300, covers: true);
        }

        var data = frame.Encode(metric);
        var stored = MetricFrame.Decode(data, Segments)!;
        return (data, [.. Enumerable.Range(0, Segments).Select(s => stored.Mean(s, metric, 300))]);
    }
}
