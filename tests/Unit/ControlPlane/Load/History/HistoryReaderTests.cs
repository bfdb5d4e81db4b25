using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.History;

/// <summary>Pages ask for the last day every second: only its end is read again, and what changed.</summary>
public sealed class HistoryReaderTests : IDisposable
{
    private static readonly DateTimeOffset Start = TestClock.Start;
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(5);

    private readonly TestDatabase database = new();
    private readonly FakeTimeProvider real = TestClock.Real();
    private readonly HistoryStore store;
    private readonly HistoryReader reader;

    public HistoryReaderTests()
    {
        store = new HistoryStore(new FrameTable(database), new HistoryOptions(), TestClock.Model(real));
        reader = new HistoryReader(store);
    }

    public void Dispose()
    {
        store.Dispose();
        database.Dispose();
    }

    [Fact]
    public async Task Only_columns_that_are_still_added_to_are_read_again()
    {
        await store.StartAsync(64, default);
        for (var minute = 0; minute < 60; minute += 5)
        {
            await RecordAsync(Start.AddMinutes(minute), 10 + minute);
        }

        real.Advance(TimeSpan.FromHours(1));
        await store.FlushAsync(() => [], default);
        await RecordAsync(Start.AddHours(1), 99);

        var first = await ReadAsync();
        await RecordAsync(Start.AddHours(1).AddMinutes(1), 99);
        var second = await ReadAsync();
        Assert.Equal((await store.ReadAsync(LoadMetric.Reads, Start, Start.AddMinutes(65), Step, default)).Values.Select(v => v[0]), second.Values.Select(v => v[0]));
        Assert.All(Enumerable.Range(0, 10), i => Assert.Same(first.Values[i], second.Values[i]));
        Assert.NotSame(first.Values[^1], second.Values[^1]);

        // A report that comes late changes its own column alone.
        await RecordAsync(Start.AddMinutes(21), 500);
        var third = await ReadAsync();
        Assert.Equal((await store.ReadAsync(LoadMetric.Reads, Start, Start.AddMinutes(65), Step, default)).Values.Select(v => v[0]), third.Values.Select(v => v[0]));
        Assert.True(third.Values[4][0] > first.Values[4][0]);
    }

    [Fact]
    public async Task An_import_is_seen_at_once_and_a_gap_stays_one()
    {
        await store.StartAsync(64, default);
        await RecordAsync(Start, 10);
        await RecordAsync(Start.AddMinutes(10), 10);
        real.Advance(TimeSpan.FromHours(3));
        await store.FlushAsync(() => [], default);
        Assert.Equal([10, float.NaN, 10], (await ReadAsync(15)).Values.Select(v => v[0]));
        Assert.Equal([10, float.NaN, 10, float.NaN], (await ReadAsync(20)).Values.Select(v => v[0]));

        var frame = new MetricFrame(64);
        frame.Add(0, 70, 300, covers: true);
        await store.WriteSourceAsync(
            [new FrameRow { Tier = (byte)HistoryTier.FiveMinutes, Metric = (byte)LoadMetric.Reads, Start = Start.AddMinutes(5).ToUnixTimeSeconds(), Source = 1, Data = frame.Encode() }], default);
        Assert.Equal([10, 70, 10], (await ReadAsync(15)).Values.Select(v => v[0]));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Columns_finer_than_what_is_kept_take_the_load_of_the_frame_around_them()
    {
        await store.StartAsync(64, 300, default);
        for (var minute = 0; minute < 60; minute++)
        {
            await RecordAsync(Start.AddMinutes(minute), 10);
        }

        real.Advance(TimeSpan.FromHours(1));
        await store.FlushAsync(() => [], default);
        await RecordAsync(Start.AddHours(1), 10);
        for (var look = 0; look < 2; look++)
        {
            var minutes = await reader.ReadAsync(LoadMetric.Reads, Start, Start.AddMinutes(61), TimeSpan.FromMinutes(1), default);
            Assert.All(minutes.Values, v => Assert.Equal(10, v[0], 0.01));
        }
    }

    private Task<SegmentMatrix> ReadAsync(int minutes = 65) => reader.ReadAsync(LoadMetric.Reads, Start, Start.AddMinutes(minutes), Step, default);

    private Task RecordAsync(DateTimeOffset at, double rate)
    {
        var slice = new LoadSlice(at, at.AddSeconds(60));
        slice.Add(LoadMetric.Reads, 0, rate, covers: true);
        return store.RecordAsync(slice, default);
    }
}
