using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Import;

public sealed class LogGapTests
{
    private const int Segments = 64;

    private static readonly DateTimeOffset Now = TestClock.Start;

    [Theory]
    [InlineData("a day is missing", true)]
    [InlineData("an hour is missing", true, Traits = ["Tier", "Slow"])]
    [InlineData("an office's day is missing", true, Traits = ["Tier", "Slow"])]
    [InlineData("quiet nights", false, Traits = ["Tier", "Slow"])]
    [InlineData("quiet weekends", false, Traits = ["Tier", "Slow"])]
    [InlineData("few requests", false, Traits = ["Tier", "Slow"])]
    public async Task A_silence_is_a_gap_only_if_other_days_are_busy_then(string kind, bool isGap)
    {
        var (random, start) = (new Random(3), new DateTimeOffset(Now.UtcDateTime.Date.AddDays(-16)));
        double[] late = [.. Enumerable.Range(0, 16).Select(_ => random.NextDouble())];
        bool IsOpen(double hours) => (hours % 24) - late[(int)hours / 24] is >= 8 and < 17;
        bool HasRows(double hours) => kind switch
        {
            "a day is missing" => (int)hours / 24 != 3,
            "an hour is missing" => (int)hours != (3 * 24) + 12,
            "an office's day is missing" => IsOpen(hours) && (int)hours / 24 != 3,
            "quiet nights" => !IsOpen(hours),
            "quiet weekends" => (int)hours / 24 % 7 is not (3 or 4),
            _ => random.Next(60) == 0 && (int)hours is not (83 or 84 or 85),
        };
        var rows = Enumerable.Range(0, 12_000).Select(_ => 16 * 24 * random.NextDouble()).Where(HasRows)
            .Select(hours => $"{start.AddHours(hours).ToUnixTimeSeconds()},k,GET\n");
        using var database = new TestDatabase();
        using var log = new MemoryStream(Encoding.ASCII.GetBytes(string.Concat(rows)));

        var outcome = await ImportRunner.RunAsync(
            new ImportTask("log.csv", new ImportSettings(), 1, Segments, 1, Now, (20, 60, 30)) { Content = log }, new FrameTable(database),
            new HistoryOptions(), _ => { }, TimeProvider.System, default);

        using var store = new HistoryStore(new FrameTable(database), new HistoryOptions(), TestClock.Model(TestClock.Real()));
        await store.StartAsync(Segments, default);
        var (noon, hour) = (start.AddDays(3.5), TimeSpan.FromHours(1));
        var reads = (await store.ReadAsync(LoadMetric.Reads, noon, noon + hour, hour, default)).Values[0];
        Assert.Equal(isGap ? double.NaN : 0, reads[SegmentId.OfSlot(Slot.Of("k"u8), Segments).Value]);
        Assert.Equal(isGap, outcome.Warnings.Any(warning => warning.Contains("whether a file is missing", StringComparison.Ordinal)));
    }
}
