using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Packing;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>A fleet keeps its segments packed. That saves room, and changes no forecast.</summary>
public sealed class PackedStateTests
{
    private const int Day = Histories.Day;

    private static readonly Cadence FiveMinutes = Cadence.Of(300, Day);
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly long Next = new LocalBuckets(TimeZoneInfo.Utc).NextAt(Histories.Now);

    [Fact]
    public void The_state_is_proportional_to_the_segments_with_load()
    {
        var busy = Histories.Of(Day, t => Histories.Daily(t), 0.2);
        var (alone, among) = (Fit(busy), Fit([busy, .. Enumerable.Repeat(new float[Day], 1000)]));
        alone.Advance([[100]], None);
        among.Advance([[100, .. new float[1000]]], None);

        Assert.InRange(Bytes(alone).Length, 10_000, 40_000);
        Assert.InRange(Bytes(among).Length - Bytes(alone).Length, 0, 1000 * 20);
        Assert.InRange(among.SizeBytes - alone.SizeBytes, 0, 1000 * 128);
    }

    [Fact]
    public void A_segment_that_gets_load_later_is_forecast_as_by_a_forecaster_of_its_own()
    {
        float[] quiet = [.. new float[Day], float.NaN, float.NaN, .. new float[30]];
        float[] load = [.. quiet, .. Histories.Of(40, _ => 50, 0.2)];
        var fleet = Fit(load[..10]);
        foreach (var value in load[10..])
        {
            fleet = Read(Bytes(fleet));
            fleet.Advance([[value]], None);
        }

        var (core, own) = (new StreamCore(new StreamOptions()), new SeriesState(FiveMinutes) { First = Next - 10 });
        Array.ForEach(load, value => core.Append(own, value));
        var expected = SegmentForecast.Of(own, core, core.PathOf(Day), [.. Enumerable.Range(1, Day)]);
        var actual = fleet.Forecast(None)[0];

        Assert.Equal(2, fleet.Report(null)!.Gaps);
        Assert.All(expected.Mean.Zip(actual.Mean), pair => Assert.Equal(pair.First, pair.Second, tolerance: 0.25));
        Assert.All(expected.Q90.Zip(actual.Q90), pair => Assert.Equal(pair.First, pair.Second, tolerance: 0.25));
    }

    [Fact]
    public void A_segment_whose_load_has_left_the_history_loses_its_models()
    {
        var state = new SeriesState(FiveMinutes) { First = Next };
        var core = new StreamCore(new StreamOptions());
        core.Append(state, 5);
        var (packer, series) = (new SeriesPacker(FiveMinutes), new PackedSeries());
        bool HasModelsAfter(int zeros)
        {
            Array.ForEach(new float[zeros], zero => SeriesIntake.Push(state, zero));
            return !packer.Pack(state, series).Body.IsEmpty;
        }

        Assert.True(HasModelsAfter(FiveMinutes.Kept - 1));
        Assert.False(HasModelsAfter(1));

        state = packer.Unpack(series);
        core.Append(state, 7);
        Assert.Equal((7, Next + FiveMinutes.Kept + 2), (state.Largest, state.FittedAt));
    }

    [Fact]
    public void An_idle_segment_keeps_its_window_when_the_oldest_day_leaves()
    {
        var (worker, series, own) = (new SegmentWorker(FiveMinutes, new StreamOptions()), new PackedSeries(), new SeriesState(FiveMinutes));
        float[] values = [.. new float[2 * Day], float.NaN, .. new float[28 * Day]];
        Array.ForEach(values, value => worker.Advance(series, [[value]], 0, 0));
        Array.ForEach(values, value => SeriesIntake.Push(own, value));

        var state = new SeriesPacker(FiveMinutes).Unpack(series);
        Assert.Equal((own.First, own.Length, 1), (state.First, state.Length, state.Gaps));
        Assert.Equal(own.Values[..own.Length].Select(float.IsNegative), state.Values[..state.Length].Select(float.IsNegative));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public void A_state_of_an_older_format_loads_whole(int format)
    {
        float[][] loads = [Histories.Of(2 * Day, t => Math.Round(Histories.Daily(t)), 0.2), new float[2 * Day]];
        var old = new MemoryStream();
        var writer = new BinaryWriter(old);
        writer.Write(0x5346_4353 | ((long)format << 32));
        writer.Write("UTC");
        Array.ForEach([Next, Histories.Now.AddDays(-2).ToUnixTimeSeconds(), Histories.Now.ToUnixTimeSeconds()], writer.Write);
        writer.Write(loads.Length);
        foreach (var load in loads)
        {
            var state = new SeriesState(FiveMinutes) { First = Next - load.Length };
            Array.ForEach(load, value => SeriesIntake.Push(state, ShortFloats.Round(value)));
            if (state.Largest > 0)
            {
                new StreamCore(new StreamOptions()).Fit(state);
            }

            WriteOld(writer, state, format);
        }

        Assert.Equal(Bytes(Fit(loads)), Bytes(Read(old.ToArray())));
    }

    [Theory]
    [InlineData(2, 0f, -0f, 1.5f, -3e-4f, 1234.567f, float.NaN)]
    [InlineData(2, 0f, float.NaN)]
    [InlineData(2, float.MaxValue, 1e30f)]
    [InlineData(4, 1e-9f, 1e12f, -0f)]
    public void Rounded_floats_come_back_bit_for_bit(int bytesEach, params float[] values)
    {
        var (rounded, read, bytes) = (Array.ConvertAll(values, ShortFloats.Round), new float[values.Length], new byte[64]);

        Assert.Equal(4 + (bytesEach * values.Length), ShortFloats.Write(rounded, bytes));
        Assert.Equal(4 + (bytesEach * values.Length), ShortFloats.Read(bytes, read));
        Assert.Equal(rounded.Select(BitConverter.SingleToInt32Bits), read.Select(BitConverter.SingleToInt32Bits));
        Assert.All(values.Zip(read), pair => Assert.False(Math.Abs(pair.First - pair.Second) > Math.Abs(pair.First) / 2048));
    }

    private static void WriteOld(BinaryWriter writer, SeriesState state, int format)
    {
        void Write<T>(params T[][] arrays)
            where T : struct => Array.ForEach(arrays, array => writer.Write(MemoryMarshal.AsBytes(array.AsSpan())));

        double[] Errors(double[] all) => [.. all.Where((_, at) => format == 4 || at % Experts.Judged != Experts.Cycle)];
        Write<long>([state.Length, state.First, state.Gaps, state.Refused, state.FittedAt, state.LearnFrom]);
        writer.Write(state.Largest);
        writer.Write(state.Offset);
        Write(state.Values[..state.Length]);
        Write(state.Centre, state.Scale, state.Low, state.High, state.Beta, state.Huber, Errors(state.ErrorSum), Errors(state.ErrorCount));
        Write(state.Gram, state.Cross, state.Issued, state.Memory);
        Write(state.Residuals);
        if (format == 4)
        {
            writer.Write(state.NextCycleTrial);
            writer.Write((byte)state.Cycles.Count);
            state.Cycles.ToList().ForEach(cycle => cycle.Write(writer));
        }
    }

    private static FleetForecaster Fit(params float[][] loads) =>
        FleetForecaster.Fit(new ForecastInput(LoadMetric.Cpu, Histories.Now, loads, []), new StreamOptions(), None);

    private static FleetForecaster Read(byte[] bytes) =>
        FleetForecaster.Read(new BinaryReader(new MemoryStream(bytes)), new StreamOptions())!;

    private static byte[] Bytes(FleetForecaster fleet)
    {
        var stream = new MemoryStream();
        fleet.Write(new BinaryWriter(stream));
        return stream.ToArray();
    }
}
