using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Quality;

/// <summary>What some segments carried together, and what had been forecast of it, bucket by bucket. Arrays have one value per bucket, NaN unknown. Pure.</summary>
/// <param name="Starts">Begin of each bucket.</param>
/// <param name="Measured">What came.</param>
/// <param name="DayBefore">What had been forecast a day before.</param>
internal sealed record PastLoad(IReadOnlyList<DateTimeOffset> Starts, double[] Measured, double[] DayBefore)
{
    /// <summary>Adds up.</summary>
    /// <param name="history">Measured load in equal buckets.</param>
    /// <param name="day">Forecasts kept a day ahead.</param>
    /// <param name="segments">What is added up in each bucket.</param>
    public static PastLoad Of(SegmentMatrix history, SegmentMatrix day, IReadOnlyList<IReadOnlyList<int>> segments) => new(
        history.Starts, [.. history.Values.Zip(segments, Sum)],
        history.Starts.Count == 0 ? [] : Align(day, history.Starts, history.Spans[0], segments));

    /// <summary>The segments that a shard owned, or a node led, in the middle of each bucket.</summary>
    public static List<IReadOnlyList<int>> SegmentsOf(string shardOrNode, MapTimeline maps, SegmentMatrix history)
    {
        var (segments, reached) = (new List<IReadOnlyList<int>>(), -1);
        foreach (var middle in history.Starts.Zip(history.Spans, (start, span) => start + (span / 2)))
        {
            segments.Add(maps.CountUntil(middle) == reached ? segments[^1] : Owned(maps.At(middle)));
            reached = maps.CountUntil(middle);
        }

        return segments;

        int[] Owned(MapSnapshot map)
        {
            var shards = map.Shards.Where(s => s.Id.ToString() == shardOrNode || s.LeaderName == shardOrNode).Select(s => s.Id).ToHashSet();
            return [.. Enumerable.Range(0, map.Owners.Length).Where(segment => shards.Contains(map.Owners[segment]))];
        }
    }

    // A bucket gets the mean of the kept forecasts that begin in it; a forecast longer than a bucket serves all buckets that it covers.
    private static double[] Align(
        SegmentMatrix kept, IReadOnlyList<DateTimeOffset> starts, TimeSpan step, IReadOnlyList<IReadOnlyList<int>> segments)
    {
        var (sums, counts) = (new double[starts.Count], new int[starts.Count]);
        for (var k = 0; k < kept.Starts.Count; k++)
        {
            var low = Math.Max(0, (int)Math.Floor((kept.Starts[k] - starts[0]) / step));
            var high = (int)Math.Ceiling((kept.Starts[k] + kept.Spans[k] - starts[0]) / step);
            var value = Sum(kept.Values[k], segments[Math.Min(low, starts.Count - 1)]);
            for (var i = low; i < Math.Min(high, starts.Count) && double.IsFinite(value); i++)
            {
                sums[i] += value;
                counts[i]++;
            }
        }

        return [.. sums.Select((sum, i) => counts[i] == 0 ? double.NaN : sum / counts[i])];
    }

    // A gap of one segment would make the sum too small: a bucket where more than a tenth is missing is unknown.
    private static double Sum(float[] column, IReadOnlyCollection<int> segments)
    {
        double sum = 0;
        var missing = 0;
        foreach (var s in segments)
        {
            if (s < column.Length && float.IsFinite(column[s]))
            {
                sum += column[s];
            }
            else
            {
                missing++;
            }
        }

        return segments.Count == 0 || missing * 10 > segments.Count ? double.NaN : sum;
    }
}
