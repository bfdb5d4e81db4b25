using System.Numerics;
using System.Runtime.InteropServices;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>The median of each time of day, over the working days and over the weekend days. Reused from series to series.</summary>
internal sealed class TypicalDays
{
    private readonly float[][] rows = [[], []];
    private readonly float[][] medians = [[], []];
    private readonly int[] counts = new int[2];
    private int width;

    /// <summary>By time of day; 0 where no day was measured.</summary>
    public ReadOnlySpan<float> Of(bool weekend) => medians[weekend ? 1 : 0];

    /// <param name="values">Above 0, or 0 where nothing was measured.</param>
    public void Find(int day, long first, ReadOnlySpan<float> values, Weekend daysOff)
    {
        width = (day + Vector<float>.Count - 1) / Vector<float>.Count * Vector<float>.Count;
        var size = ((values.Length / day) + 2) * width;
        for (var type = 0; type < 2; type++)
        {
            rows[type] = rows[type].Length < size ? new float[size] : rows[type];
            medians[type] = medians[type].Length < day ? new float[day] : medians[type];
            counts[type] = 0;
        }

        for (var i = 0; i < values.Length;)
        {
            var (slot, type) = ((int)((first + i) % day), daysOff.Contains((first + i) / day) ? 1 : 0);
            var count = Math.Min(day - slot, values.Length - i);
            var row = rows[type].AsSpan(counts[type] * width, width);
            row.Clear();
            values.Slice(i, count).CopyTo(row[slot..]);
            Insert(rows[type], counts[type]++);
            i += count;
        }

        for (var slot = 0; slot < day; slot++)
        {
            var (work, weekend) = (Middle(0, slot), Middle(1, slot));

            medians[0][slot] = Median(work, weekend.Low);
            medians[1][slot] = Median(weekend, medians[0][slot]);
        }
    }

    // The other type breaks a tie, and overrules a single low day. An outage could not be outvoted otherwise.
    private static float Median((float Low, float High, int Count) middle, float other) =>
        float.MinNative(middle.Count > 1 ? middle.High : float.MaxValue, float.MaxNative(middle.Low, other));

    // One step of an insertion sort of all columns at once. It sorts in descending order, so unmeasured values come last.
    private void Insert(float[] table, int row)
    {
        for (; row > 0; row--)
        {
            var upper = MemoryMarshal.Cast<float, Vector<float>>(table.AsSpan((row - 1) * width, width));
            var lower = MemoryMarshal.Cast<float, Vector<float>>(table.AsSpan(row * width, width));
            for (var k = 0; k < upper.Length; k++)
            {
                (upper[k], lower[k]) = (Vector.MaxNative(upper[k], lower[k]), Vector.MinNative(upper[k], lower[k]));
            }
        }
    }

    private (float Low, float High, int Count) Middle(int type, int slot)
    {
        var (table, count) = (rows[type], counts[type]);
        while (count > 0 && !(table[((count - 1) * width) + slot] > 0))
        {
            count--;
        }

        return count == 0 ? default : (table[(count / 2 * width) + slot], table[((count - 1) / 2 * width) + slot], count);
    }
}
