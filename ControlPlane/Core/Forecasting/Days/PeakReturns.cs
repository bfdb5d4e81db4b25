using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>Measures how often a new peak in a cluster has come again a day or a week later.</summary>
internal static class PeakReturns
{
    /// <summary>The segments with the highest peaks stand for the cluster.</summary>
    public const int SampledSegments = 64;

    /// <summary>So many occasions are assumed to have returned, so that a few single bursts discredit no pattern.</summary>
    private const double Assumed = 4;

    /// <summary>A peak below this share of the cluster's highest says nothing about the peaks that matter.</summary>
    private const double LeastShare = 1 / 16.0;

    /// <summary>The standard deviations by which a peak exceeds the noise, such as that of a sampled log.</summary>
    private const float Deviations = 6;

    /// <summary>The share that returned more often than chance has it, above 0; 1 without evidence.</summary>
    /// <param name="segments">A state need only be valid until the next one.</param>
    public static double RateOf(IEnumerable<SeriesState> segments)
    {
        var (peaks, highest) = (new List<Peak>(), 0f);
        foreach (var state in segments)
        {
            highest = Math.Max(highest, state.Largest);
            peaks.AddRange(state.Cycles.Count == 0 ? NewPeaks(state) : []);
        }

        // A peak that many segments share is one occasion.
        var occasions = peaks.Where(peak => peak.Height >= LeastShare * highest)
            .GroupBy(peak => peak.QuarterHour, (_, shared) => shared.Average(peak => peak.Returns)).ToList();
        return (Math.Max(0, occasions.Sum()) + Assumed) / (occasions.Count + Assumed);
    }

    private static List<Peak> NewPeaks(SeriesState state)
    {
        var (values, day, week) = (state.Values, state.Cadence.Day, state.Cadence.Week);
        var (slack, hour) = (Math.Max(1, day / 96), Math.Max(1, day / 24));

        // A gap is stored as a negative value, so it is never a peak.
        float Highest(int from, int to) => from < 0 || to > state.Length ? 0 : VectorOps.Max(values.AsSpan(from..to));
        float Around(int i) => Highest(i - slack, i + slack + 1);
        var (found, least) = (new List<Peak>(), Math.Max(Highest(0, state.Length) / 4, NoiseCeiling(values.AsSpan(0, state.Length))));
        for (var i = hour; i + day + slack < state.Length; i++)
        {
            var half = values[i] / 2;
            var standsOut = values[i] > least && Math.Abs(values[i - hour]) < half && Around(i) == values[i];
            if (!standsOut || float.IsNegative(values[i + day]))
            {
                continue;
            }

            bool Repeats(int lag) => Around(i + lag) > half;
            if (!Repeats(-day) && !Repeats(-week))
            {
                // The opposite time of day shows how often chance would pass for a return.
                var (returned, byChance) = (Repeats(day) || Repeats(week), Repeats(day / 2) || Repeats(week - (day / 2)));
                found.Add(new((state.First + i) / slack, values[i], (returned ? 1 : 0) - (byChance ? 1 : 0)));
                i += hour;
            }
        }

        return found;
    }

    // The differences between neighbours show the noise, whatever the daily shape is.
    private static float NoiseCeiling(ReadOnlySpan<float> values)
    {
        float sum = 0, squares = 0;
        for (var i = 1; i < values.Length; i++)
        {
            var change = Math.Abs(values[i]) - Math.Abs(values[i - 1]);
            (sum, squares) = (sum + Math.Abs(values[i]), squares + (change * change));
        }

        return (sum / values.Length) + (Deviations * MathF.Sqrt(squares / (2 * values.Length)));
    }

    private readonly record struct Peak(long QuarterHour, float Height, int Returns);
}
