using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>
/// The loops that touch every value of a heatmap, six million in a large cluster. NaN is a gap. They are optimized at once, because the
/// first request should not wait for tiered compilation.
/// </summary>
internal static class HeatmapLoops
{
    /// <summary>The sum over some segments; NaN if all are gaps.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static float Sum(float[] column, int[] segments)
    {
        var (sum, any) = (0.0, false);
        foreach (var s in segments)
        {
            if (!float.IsNaN(column[s]))
            {
                sum += column[s];
                any = true;
            }
        }

        return any ? (float)sum : float.NaN;
    }

    /// <summary>The largest value of some segments; NaN if all are gaps.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static float Max(float[] column, ReadOnlySpan<int> segments)
    {
        var most = float.NegativeInfinity;
        foreach (var s in segments)
        {
            // Gaps are rare; a branch on the comparison would often be mispredicted.
            if (!float.IsNaN(column[s]))
            {
                most = float.MaxNative(most, column[s]);
            }
        }

        return float.IsNegativeInfinity(most) ? float.NaN : most;
    }

    /// <summary>The largest value of each row. A row without segments carries no load, unless the whole column is a gap.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static float[] Maxima(float[] column, List<int>[] rows)
    {
        var maxima = new float[rows.Length];
        float? vacant = null;
        for (var r = 0; r < rows.Length; r++)
        {
            if (rows[r].Count > 0)
            {
                maxima[r] = Max(column, CollectionsMarshal.AsSpan(rows[r]));
                continue;
            }

            vacant ??= Array.Exists(column, float.IsFinite) ? 0 : float.NaN;
            maxima[r] = vacant.Value;
        }

        return maxima;
    }

    /// <summary>Raises each segment's peak to its value in the column.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Raise(float[] peaks, float[] column)
    {
        var s = 0;
        for (; s + Vector<float>.Count <= peaks.Length; s += Vector<float>.Count)
        {
            var (peak, value) = (new Vector<float>(peaks, s), new Vector<float>(column, s));
            Vector.ConditionalSelect(Vector.GreaterThan(value, peak), value, peak).CopyTo(peaks, s);
        }

        for (; s < peaks.Length; s++)
        {
            peaks[s] = column[s] > peaks[s] ? column[s] : peaks[s];
        }
    }

    /// <summary>A high percentile of the finite magnitudes, without sorting them all; 0 if there are none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static float Percentile(float[][] columns, double share)
    {
        var count = 0;
        foreach (var column in columns)
        {
            foreach (var value in column)
            {
                count += float.IsFinite(value) ? 1 : 0;
            }
        }

        var (largest, kept, least) = (new PriorityQueue<float, float>(), count - (int)(share * (count - 1)), -1f);
        foreach (var column in columns)
        {
            foreach (var value in column)
            {
                if (float.IsFinite(value) && Math.Abs(value) is var size && size > least)
                {
                    largest.Enqueue(size, size);
                    least = largest.Count > kept ? largest.Dequeue() : least;
                }
            }
        }

        return count == 0 ? 0 : largest.Peek();
    }
}
