using System.Runtime.CompilerServices;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Order statistics in linear time. Comparison sorts would take most of a forecast's time.</summary>
internal static class Ranks
{
    private const int Buckets = 256;

    /// <summary>The value that sorting would put at an index. It reorders the values, none of which may be NaN.</summary>
    public static float Select(Span<float> values, int index)
    {
        while (true)
        {
            var (a, b, c) = (values[0], values[values.Length / 2], values[^1]);
            var pivot = Math.Max(Math.Min(a, b), Math.Min(Math.Max(a, b), c));
            var below = MoveToFront(values, pivot);
            if (index < below)
            {
                values = values[..below];
                continue;
            }

            var upTo = below + Math.Max(1, MoveToFront(values[below..], MathF.BitIncrement(pivot)));
            if (index < upTo)
            {
                return pivot;
            }

            values = values[upTo..];
            index -= upTo;
        }
    }

    /// <summary>An item for <see cref="Sort"/>.</summary>
    /// <param name="tag">0 to 65,535.</param>
    public static uint Item(Half value, int tag)
    {
        var bits = BitConverter.HalfToInt16Bits(value);
        return ((uint)(ushort)(bits ^ ((bits >> 15) | 0x8000)) << 16) | (uint)tag;
    }

    /// <summary>The value of an item, which has to be finite.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static float ValueOf(uint item)
    {
        // The factor is 2^112, the difference between the exponent biases of the two formats.
        var bits = (item >> 16) ^ (uint)((~(int)item >> 31) | 0x8000);
        return BitConverter.UInt32BitsToSingle(((bits & 0x8000) << 16) | ((bits & 0x7FFF) << 13)) * 5.192296858534828e33f;
    }

    public static int TagOf(uint item) => (ushort)item;

    /// <summary>A stable radix sort by value.</summary>
    /// <param name="scratch">At least as long as the items.</param>
    public static void Sort(Span<uint> items, Span<uint> scratch)
    {
        Distribute(items, scratch, 16);
        Distribute(scratch[..items.Length], items, 24);
    }

    // It swaps always and counts without a branch, because the comparisons cannot be predicted.
    private static int MoveToFront(Span<float> values, float below)
    {
        var count = 0;
        for (var i = 0; i < values.Length; i++)
        {
            var value = values[i];
            (values[i], values[count]) = (values[count], value);
            count += value < below ? 1 : 0;
        }

        return count;
    }

    private static void Distribute(ReadOnlySpan<uint> from, Span<uint> to, int shift)
    {
        Span<int> next = stackalloc int[Buckets];
        foreach (var item in from)
        {
            next[(byte)(item >> shift)]++;
        }

        for (int bucket = 0, start = 0; bucket < Buckets; bucket++)
        {
            (next[bucket], start) = (start, start + next[bucket]);
        }

        foreach (var item in from)
        {
            to[next[(byte)(item >> shift)]++] = item;
        }
    }
}
