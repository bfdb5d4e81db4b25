using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>Measures how often a new peak in a cluster has come again a day or a week later.</summary>
internal static class PeakReturns
{
    /// <summary>The segments with the highest peaks stand for the cluster.</summary>
    public const int SampledSegments = 64;

    /// <summary>So many occasions are assumed to have returned, so that a few single bursts discredit no pattern.</summary>
    private const double Assumed = 4;

    /// <summary>The share that returned more often than chance has it, above 0; 1 without evidence.</summary>
    /// <param name="segments">A state need only be valid until the next one.</param>
    public static double RateOf(IEnumerable<SeriesState> segments)
    {
        // A peak that many segments share is one occasion.
        var occasions = segments.Where(state => state.Cycles.Count == 0).SelectMany(NewPeaks)
            .GroupBy(peak => peak.QuarterHour, (_, peaks) => peaks.Average(peak => peak.Returns)).ToList();
        return (Math.Max(0, occasions.Sum()) + Assumed) / (occasions.Count + Assumed);
    }

    private static List<(long QuarterHour, int Returns)> NewPeaks(SeriesState state)
    {
        var (values, day, week) = (state.Values, state.Cadence.Day, state.Cadence.Week);
        var (slack, hour) = (Math.Max(1, day / 96), Math.Max(1, day / 24));

        // A gap is stored as a negative value, so it is never a peak.
        float Highest(int from, int to) => from < 0 || to > state.Length ? 0 : VectorOps.Max(values.AsSpan(from..to));
        float Around(int i) => Highest(i - slack, i + slack + 1);
        var (found, least) = (new List<(long, int)>(), Highest(0, state.Length) / 4);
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
                found.Add(((state.First + i) / slack, (returned ? 1 : 0) - (byChance ? 1 : 0)));
                i += hour;
            }
        }

        return found;
    }
}
