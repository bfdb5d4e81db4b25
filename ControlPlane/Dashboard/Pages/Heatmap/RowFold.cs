using System.Runtime.CompilerServices;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>
/// Folds segments into at most as many rows as there are pixels: again and again the neighbouring pair with the smallest
/// (peak + mean peak) × number of segments becomes one row. What is hot keeps a row of its own, and shards stay apart as long as the height allows it.
/// The mean keeps idle segments from merging at no cost, which would squeeze them into a few rows.
/// </summary>
internal static class RowFold
{
    private const double HotPercentile = 0.99;

    /// <summary>The linear pass leaves at least this many runs per row for the queue to choose from.</summary>
    private const int RunsPerRow = 2;

    /// <summary>Its multiples modulo 1 spread evenly, so ties between equal pairs are broken all over the keyspace and not from its start.</summary>
    private const double GoldenRatio = 0.6180339887498949;

    /// <summary>The share of a cost that breaks ties. It is below the precision of a peak.</summary>
    private const double TieWeight = 1e-9;

    /// <summary>The rows, each the list of its segments, in the order given.</summary>
    /// <param name="order">Segments in the order of display.</param>
    /// <param name="shardOf">Shard of each segment, by segment.</param>
    /// <param name="peak">Highest value of each segment in the view, by segment; NaN counts as 0.</param>
    /// <param name="alone">Segments that stay alone beside the hottest hundredth; may be empty.</param>
    /// <param name="maxRows">At least 1.</param>
    public static IReadOnlyList<int[]> Fold(IReadOnlyList<int> order, IReadOnlyList<int> shardOf, IReadOnlyList<double> peak, IReadOnlySet<int> alone, int maxRows)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxRows, 1);
        if (order.Count <= maxRows)
        {
            return [.. order.Select(segment => new[] { segment })];
        }

        var peaks = order.Select(segment => double.IsFinite(peak[segment]) ? peak[segment] : 0).ToArray();
        var hot = peaks.Order().ElementAt((int)(HotPercentile * (peaks.Length - 1)));
        var floor = peaks.Average() is > 0 and var mean ? mean : 1;
        var rows = new Row[order.Count];
        for (var i = 0; i < rows.Length; i++)
        {
            rows[i] = new Row(1, i, peaks[i], shardOf[order[i]], peaks[i] > hot || alone.Contains(order[i]));
        }

        var excess = MergeCheap(rows, floor, floor * rows.Length / (RunsPerRow * (double)maxRows)) - maxRows;

        // Three passes, each with one rule less, because the height is the one limit that cannot be exceeded.
        excess = Merge(rows, excess, floor, AreAlike);
        excess = Merge(rows, excess, floor, (a, b) => !a.Alone && !b.Alone);
        Merge(rows, excess, floor, (_, _) => true);

        var (segments, folded) = (order.ToArray(), new List<int[]>(maxRows));
        for (var i = 0; i < rows.Length; i += rows[i].Length)
        {
            folded.Add(segments[i..(i + rows[i].Length)]);
        }

        return folded;
    }

    private static bool AreAlike(Row row, Row next) => row.Shard == next.Shard && !row.Alone && !next.Alone;

    /// <summary>
    /// Merges neighbours that are far lighter than a final row in one linear pass, so that the queue's work depends on the height and not
    /// on the number of segments. Returns how many rows are left.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int MergeCheap(Row[] rows, double floor, double maxCost)
    {
        var (count, start) = (1, 0);
        for (var i = 1; i < rows.Length; i++)
        {
            if (AreAlike(rows[start], rows[i]) && Cost(rows[start], rows[i], floor) <= maxCost)
            {
                Join(ref rows[start], ref rows[i]);
                continue;
            }

            start = i;
            count++;
        }

        return count;
    }

    /// <summary>Returns how many rows are still too many.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int Merge(Row[] rows, int excess, double floor, Func<Row, Row, bool> may)
    {
        // A row has at most one entry, for the pair with the next row. A merge only raises costs, so an entry is corrected when it is due.
        var queue = new PriorityQueue<int, double>();
        for (var (i, place) = (0, 0); excess > 0 && i + rows[i].Length < rows.Length; i += rows[i].Length)
        {
            rows[i].Place = place++;
            queue.Enqueue(i, Cost(rows[i], rows[i + rows[i].Length], floor));
        }

        while (excess > 0 && queue.TryPeek(out var i, out var queued))
        {
            ref var row = ref rows[i];
            if (row.Length == 0 || i + row.Length == rows.Length || !may(row, rows[i + row.Length]))
            {
                queue.Dequeue();
                continue;
            }

            ref var next = ref rows[i + row.Length];
            if (Cost(row, next, floor) is var cost && cost > queued)
            {
                queue.DequeueEnqueue(i, cost);
                continue;
            }

            Join(ref row, ref next);
            excess--;
        }

        return excess;
    }

    private static void Join(ref Row row, ref Row next)
    {
        row.Shard = next.Peak > row.Peak ? next.Shard : row.Shard;
        row.Peak = Math.Max(row.Peak, next.Peak);
        row.Alone |= next.Alone;
        row.Length += next.Length;
        next.Length = 0;
    }

    private static double Cost(Row row, Row next, double floor)
    {
        var turns = row.Place * GoldenRatio;
        return (Math.Max(row.Peak, next.Peak) + floor) * (row.Length + next.Length) * (1 + (TieWeight * (turns - Math.Floor(turns))));
    }

    /// <summary>A run of the order, stored at its first index. Length is 0 once it was merged into the run before it.</summary>
    private record struct Row(int Length, int Place, double Peak, int Shard, bool Alone);
}
