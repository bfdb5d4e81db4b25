using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// How the errors of whole hours differ from those of single buckets, at one horizon of a series: what goes up and down within an hour evens out. In units of √(forecast + c).
/// </summary>
/// <param name="Shifts">Per level of <see cref="ForecastPath.Levels"/>: quantile of the hours' errors less that of the buckets'; empty: too few are known, and an hour is taken to err like its buckets.</param>
/// <param name="Calm">Standard deviation of the hours' errors over that of the buckets', 0..1.</param>
internal readonly record struct HourBand(double[] Shifts, double Calm)
{
    /// <summary>Errors from which on they are compared.</summary>
    private const int FewErrors = 48;

    /// <summary>From the errors of the same moments; NaN = not known.</summary>
    public static HourBand Of(ReadOnlySpan<float> buckets, ReadOnlySpan<float> hours)
    {
        Span<float> single = stackalloc float[buckets.Length], whole = stackalloc float[buckets.Length];
        var count = 0;
        for (var k = 0; k < buckets.Length; k++)
        {
            (single[count], whole[count]) = (buckets[k], hours[k]);
            count += float.IsNaN(buckets[k]) || float.IsNaN(hours[k]) ? 0 : 1;
        }

        if (count < FewErrors)
        {
            return new HourBand([], 1);
        }

        var (deviation, shifts) = (Deviation(single[..count]), new double[ForecastPath.Levels.Length]);
        for (var q = 0; q < shifts.Length; q++)
        {
            var rank = (int)(ForecastPath.Levels[q] * count);
            shifts[q] = (double)Ranks.Select(whole[..count], rank) - Ranks.Select(single[..count], rank);
        }

        return new HourBand(shifts, deviation > 0 ? Math.Min(1, Deviation(whole[..count]) / deviation) : 1);
    }

    private static double Deviation(ReadOnlySpan<float> errors)
    {
        double mean = VectorOps.Sum(errors) / errors.Length, squares = 0;
        foreach (var error in errors)
        {
            squares += (error - mean) * (error - mean);
        }

        return Math.Sqrt(squares / errors.Length);
    }
}
