using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// Puts frames of several tiers and sources together into columns of one step. What was measured wins over what was imported or generated (sources above
/// <see cref="Measured"/>), and gives way to what was imported to stand over it (sources below), segment by segment; the rates of several imports of one time and kind add
/// up; a coarser tier fills only columns about which finer ones say nothing. Sums are held only for the columns that are not finished yet.
/// </summary>
internal sealed class HistoryColumns(LoadMetric metric, long from, long to, int stepSeconds, int segments)
{
    /// <summary>The source of what the cluster reported.</summary>
    public const long Measured = 0;

    private readonly float[]?[] finished = new float[(to - from) / stepSeconds][];
    private readonly SortedDictionary<long, Sum>?[] open = new SortedDictionary<long, Sum>?[(to - from) / stepSeconds];
    private readonly Stack<Sum> spare = [];
    private readonly sbyte[] kinds = new sbyte[segments];
    private int firstOpen;

    /// <summary>Whether some column is still without any frame. Asked between two tiers.</summary>
    public bool HasEmpty => Array.Exists(finished, c => c is null);

    /// <summary>Whether a frame would go into any column, and is worth decoding. See <see cref="Add"/>.</summary>
    public bool Wants(HistoryTier tier, long start, long source, long measuredBefore) =>
        ColumnsOf(tier, start, source, measuredBefore).Any();

    /// <summary>Adds a frame of <paramref name="tier"/>.</summary>
    /// <param name="measuredBefore">Measured frames only fill columns that start before this (Unix seconds): later ones were measured more finely, and what is missing there is a gap.</param>
    public void Add(HistoryTier tier, long start, long source, MetricFrame frame, long measuredBefore)
    {
        foreach (var column in ColumnsOf(tier, start, source, measuredBefore))
        {
            var sums = open[column] ??= [];
            if (!sums.TryGetValue(source, out var sum))
            {
                sums[source] = sum = spare.TryPop(out var cleared) ? cleared : new Sum(new double[segments], new double[segments]);
            }

            frame.AddTo(sum.RateSeconds, sum.Covered, metric, tier.Seconds());
        }
    }

    /// <summary>Finishes the columns that end by this moment: no later frame of the tier starts before it.</summary>
    public void FinishUntil(long moment)
    {
        for (; firstOpen < open.Length && from + ((firstOpen + 1L) * stepSeconds) <= moment; firstOpen++)
        {
            if (open[firstOpen] is { } sums)
            {
                (finished[firstOpen], open[firstOpen]) = (Finish(sums), null);
            }
        }
    }

    /// <summary>Ends a tier: columns that have something take nothing from coarser tiers.</summary>
    public void EndTier()
    {
        FinishUntil(to);
        firstOpen = 0;
    }

    /// <summary>The columns; a segment about which nothing is known is NaN. Those without any frame are one array.</summary>
    public SegmentMatrix ToMatrix()
    {
        float[]? gaps = null;
        return new SegmentMatrix(
            [.. finished.Select((_, i) => DateTimeOffset.FromUnixTimeSeconds(from + ((long)i * stepSeconds)))],
            [.. finished.Select(_ => TimeSpan.FromSeconds(stepSeconds))],
            [.. finished.Select(column => column ?? (gaps ??= Finish([])))]);
    }

    private IEnumerable<int> ColumnsOf(HistoryTier tier, long start, long source, long measuredBefore)
    {
        var before = source == Measured ? measuredBefore : long.MaxValue;
        var isFine = tier.Seconds() <= stepSeconds;
        var end = !isFine ? Math.Min(start + tier.Seconds(), before) : start >= from && start < before ? start + 1 : from;
        for (var column = Math.Max(0, (start - from) / stepSeconds); column < open.Length && from + (column * stepSeconds) < end; column++)
        {
            if (finished[column] is null)
            {
                yield return (int)column;
            }
        }
    }

    private float[] Finish(SortedDictionary<long, Sum> sums)
    {
        var column = GC.AllocateUninitializedArray<float>(segments);
        Array.Fill(column, float.NaN);

        // Ascending: each segment is told by the first kind of source that knows it.
        foreach (var (source, sum) in sums)
        {
            Take(sum.RateSeconds, sum.Covered, (sbyte)Math.Sign(source), kinds, column);
            Array.Clear(sum.RateSeconds);
            Array.Clear(sum.Covered);
            spare.Push(sum);
        }

        return column;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Take(double[] rateSeconds, double[] covered, sbyte kind, sbyte[] kinds, float[] column)
    {
        for (var i = 0; i < column.Length; i++)
        {
            var known = column[i];
            if (covered[i] > 0 && (float.IsNaN(known) || kinds[i] == kind))
            {
                column[i] = (float.IsNaN(known) ? 0 : known) + (float)(rateSeconds[i] / covered[i]);
                kinds[i] = kind;
            }
        }
    }

    private readonly record struct Sum(double[] RateSeconds, double[] Covered);
}
