using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>A stretch that a log lacks, in Unix seconds of log time. <paramref name="To"/> is not part of it.</summary>
internal readonly record struct LogGap(long From, long To);

/// <summary>Tells a part that is missing from a log from a time without requests, by the same time on the log's other days. Pure.</summary>
internal static class LogGaps
{
    private const int Day = 86_400, Week = 7, MinSeconds = 1800;

    /// <summary>With this many rows on other days, it is no chance that there are none.</summary>
    private const int BusyRows = 10;

    /// <summary>The share at each end of a silence that is not compared, since a quiet night does not begin on the minute.</summary>
    private const int EdgeDivisor = 8;

    /// <summary>Ascending.</summary>
    public static IReadOnlyList<LogGap> Of(HistoryTier tier, SortedDictionary<long, CountedBucket> buckets)
    {
        var (starts, rowsBefore) = (buckets.Keys.ToArray(), new List<long> { 0 });
        foreach (var bucket in buckets.Values)
        {
            rowsBefore.Add(rowsBefore[^1] + bucket.Rows);
        }

        long RowsBefore(long at) => rowsBefore[Array.BinarySearch(starts, at) is var index && index < 0 ? ~index : index];

        bool IsMissing(LogGap silence)
        {
            var (edge, days) = ((silence.To - silence.From) / EdgeDivisor, (int)((starts[^1] - starts[0]) / Day) + 1);
            var others = Enumerable.Range(-days, (2 * days) + 1)
                .Select(apart => (Apart: apart, From: silence.From + edge + (apart * Day), To: silence.To - edge + (apart * Day)))
                .Where(day => day.To > starts[0] && day.From <= starts[^1] && (day.From < silence.From || day.To > silence.To))
                .Select(day => (day.Apart, IsBusy: RowsBefore(day.To) - RowsBefore(day.From) >= BusyRows)).ToList();

            // A silence that recurs every week is part of the pattern.
            var weeks = others.FindAll(day => day.Apart % Week == 0);
            return 2 * others.Count(day => day.IsBusy) > others.Count && 2 * weeks.Count(day => day.IsBusy) >= weeks.Count;
        }

        return
        [
            .. starts.Zip(starts.Skip(1), (start, next) => new LogGap(start + tier.Seconds(), next))
                .Where(silence => silence.To - silence.From >= MinSeconds && IsMissing(silence)),
        ];
    }

    /// <param name="gaps">At least one.</param>
    public static string Warning(IReadOnlyList<LogGap> gaps)
    {
        var longest = gaps.MaxBy(gap => gap.To - gap.From);
        var from = FormattableString.Invariant($"{DateTimeOffset.FromUnixTimeSeconds(longest.From):u}");
        return $"the log has no rows for {Show.Duration(TimeSpan.FromSeconds(longest.To - longest.From))} from {from}"
            + (gaps.Count > 1 ? $" and in {Show.Of(gaps.Count - 1, "shorter stretch", "shorter stretches")}" : "")
            + ", unlike its other days; that time is a gap in the history. Check whether a file is missing.";
    }
}
