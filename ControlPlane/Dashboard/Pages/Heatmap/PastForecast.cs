using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>What had been forecast for a column of the heatmap. Pure.</summary>
internal static class PastForecast
{
    /// <summary>Mean of the kept steps that lie in [start, end) or cover a part of it, per segment; NaN where none does.</summary>
    public static float[] Of(SegmentMatrix kept, DateTimeOffset start, DateTimeOffset end, int segments)
    {
        var (sums, counts) = (new double[segments], new int[segments]);
        for (var k = 0; k < kept.Starts.Count; k++)
        {
            if (kept.Starts[k] >= end || kept.Starts[k] + kept.Spans[k] <= start)
            {
                continue;
            }

            for (var s = 0; s < Math.Min(segments, kept.Values[k].Length); s++)
            {
                if (!float.IsNaN(kept.Values[k][s]))
                {
                    sums[s] += kept.Values[k][s];
                    counts[s]++;
                }
            }
        }

        return [.. sums.Select((sum, s) => counts[s] > 0 ? (float)(sum / counts[s]) : float.NaN)];
    }
}
