using System.Globalization;
using System.IO.Compression;

namespace ShardConsole.Bench;

/// <summary>
/// A week of history for the default log, which covers half a day. The request counts are real: the same server's, two weeks later,
/// so weekdays match and the replayed day is not among them. The keys repeat those that were logged before the replay.
/// </summary>
internal static class EarlierWeek
{
    private const string Series = "nasa95_aug,";

    private static readonly TimeSpan Bucket = TimeSpan.FromMinutes(5);

    /// <summary>From a time of the series to the log's: two weeks back, and from the server's local time to UTC.</summary>
    private static readonly TimeSpan Shift = TimeSpan.FromDays(-14) + TimeSpan.FromHours(4);

    /// <summary>Log rows for the seven days before <paramref name="end"/>.</summary>
    /// <param name="counts">File of series_id,timestamp,value; gzip.</param>
    /// <param name="requests">Key and operation of each logged request, in order, so that a visitor's requests stay together.</param>
    public static IEnumerable<string> Rows(string counts, DateTimeOffset end, IReadOnlyList<string> requests)
    {
        var c = CultureInfo.InvariantCulture;
        using var reader = new StreamReader(new GZipStream(File.OpenRead(counts), CompressionMode.Decompress));
        var next = 0;
        while (reader.ReadLine() is { } line)
        {
            if (!line.StartsWith(Series, StringComparison.Ordinal))
            {
                continue;
            }

            var fields = line.Split(',');
            var (start, count) = (DateTimeOffset.Parse(fields[1], c) + Shift, (int)double.Parse(fields[2], c));
            for (var i = 0; i < count && start >= end.AddDays(-7) && start < end; i++)
            {
                yield return string.Create(c, $"{(start + (Bucket * i / count)).UtcDateTime:s}Z,{requests[next++ % requests.Count]}");
            }
        }
    }
}
