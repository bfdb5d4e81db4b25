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
        var (single, whole) = (new List<double>(buckets.Length), new List<double>(buckets.Length));
        for (var k = 0; k < buckets.Length; k++)
        {
            if (!float.IsNaN(buckets[k]) && !float.IsNaN(hours[k]))
            {
                single.Add(buckets[k]);
                whole.Add(hours[k]);
            }
        }

        if (single.Count < FewErrors)
        {
            return new HourBand([], 1);
        }

        single.Sort();
        whole.Sort();
        var deviation = Deviation(single);
        var shifts = ForecastPath.Levels.Select(q => whole[(int)(q * whole.Count)] - single[(int)(q * single.Count)]);
        return new HourBand([.. shifts], deviation > 0 ? Math.Min(1, Deviation(whole) / deviation) : 1);
    }

    private static double Deviation(List<double> errors)
    {
        var mean = errors.Average();
        return Math.Sqrt(errors.Average(e => (e - mean) * (e - mean)));
    }
}
