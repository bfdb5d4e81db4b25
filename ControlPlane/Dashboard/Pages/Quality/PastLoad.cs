using ShardConsole.ControlPlane.Contracts;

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
    /// <param name="segments">What is added up.</param>
    public static PastLoad Of(SegmentMatrix history, SegmentMatrix day, IReadOnlyCollection<int> segments) => new(
        history.Starts, [.. history.Values.Select(column => Sum(column, segments))],
        history.Starts.Count == 0 ? [] : Align(day, history.Starts, history.Spans[0], segments));

    // A bucket gets the mean of the kept forecasts that begin in it; a forecast longer than a bucket serves all buckets that it covers.
    private static double[] Align(SegmentMatrix kept, IReadOnlyList<DateTimeOffset> starts, TimeSpan step, IReadOnlyCollection<int> segments)
    {
        var (sums, counts) = (new double[starts.Count], new int[starts.Count]);
        for (var k = 0; k < kept.Starts.Count; k++)
        {
            var value = Sum(kept.Values[k], segments);
            var low = Math.Max(0, (int)Math.Floor((kept.Starts[k] - starts[0]) / step));
            var high = (int)Math.Ceiling((kept.Starts[k] + kept.Spans[k] - starts[0]) / step);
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
