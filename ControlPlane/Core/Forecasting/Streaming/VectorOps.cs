using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Element-wise arithmetic. Inputs may be longer than the span that is written.</summary>
internal static class VectorOps
{
    private const int Width = 8;

    /// <summary>Stores the absolute values, and whether each has a clear sign bit.</summary>
    public static void SplitSigns(ReadOnlySpan<float> values, Span<float> sizes, Span<bool> isPositive)
    {
        values.CopyTo(sizes);
        isPositive[..values.Length].Fill(true);
        var bits = MemoryMarshal.Cast<float, int>(values);
        for (var i = 0; bits[i..].IndexOfAnyInRange(int.MinValue, -1) is >= 0 and var skipped;)
        {
            for (i += skipped; i < bits.Length && bits[i] < 0; i++)
            {
                (sizes[i], isPositive[i]) = (-values[i], false);
            }
        }
    }

    public static double Sum(ReadOnlySpan<float> values)
    {
        var vectors = MemoryMarshal.Cast<float, Vector256<float>>(values);
        var sums = Vector256<double>.Zero;
        foreach (var vector in vectors)
        {
            sums += Vector256.WidenLower(vector) + Vector256.WidenUpper(vector);
        }

        var sum = (sums[0] + sums[1]) + (sums[2] + sums[3]);
        foreach (var value in values[(Width * vectors.Length)..])
        {
            sum += value;
        }

        return sum;
    }

    /// <summary>The number of values from <paramref name="low"/> to <paramref name="high"/>, both included.</summary>
    public static int CountBetween(ReadOnlySpan<float> values, float low, float high)
    {
        var vectors = MemoryMarshal.Cast<float, Vector256<float>>(values);
        var (lows, highs, count) = (Vector256.Create(low), Vector256.Create(high), 0);
        foreach (var vector in vectors)
        {
            var inside = Vector256.GreaterThanOrEqual(vector, lows) & Vector256.LessThanOrEqual(vector, highs);
            count += BitOperations.PopCount(inside.ExtractMostSignificantBits());
        }

        foreach (var value in values[(Width * vectors.Length)..])
        {
            count += value >= low && value <= high ? 1 : 0;
        }

        return count;
    }

    public static void Add(Span<float> sums, ReadOnlySpan<float> values)
    {
        var into = MemoryMarshal.Cast<float, Vector256<float>>(sums);
        var from = MemoryMarshal.Cast<float, Vector256<float>>(values)[..into.Length];
        for (var k = 0; k < into.Length; k++)
        {
            into[k] += from[k];
        }

        for (var i = Width * into.Length; i < sums.Length; i++)
        {
            sums[i] += values[i];
        }
    }

    public static void Subtract(ReadOnlySpan<float> left, ReadOnlySpan<float> right, Span<float> differences)
    {
        var into = MemoryMarshal.Cast<float, Vector256<float>>(differences);
        var a = MemoryMarshal.Cast<float, Vector256<float>>(left)[..into.Length];
        var b = MemoryMarshal.Cast<float, Vector256<float>>(right)[..into.Length];
        for (var k = 0; k < into.Length; k++)
        {
            into[k] = a[k] - b[k];
        }

        for (var i = Width * into.Length; i < differences.Length; i++)
        {
            differences[i] = left[i] - right[i];
        }
    }

    public static void Multiply(Span<float> values, float factor)
    {
        var vectors = MemoryMarshal.Cast<float, Vector256<float>>(values);
        foreach (ref var vector in vectors)
        {
            vector *= factor;
        }

        foreach (ref var value in values[(Width * vectors.Length)..])
        {
            value *= factor;
        }
    }

    /// <summary>Writes (f(x) − centre) ÷ scale, where f is the identity, or ln(x + offset) if an offset is given.</summary>
    public static void Standardize(ReadOnlySpan<float> values, double? offset, double centre, double scale, Span<float> results)
    {
        // Halved before they are added, so that the largest floats do not overflow.
        var (half, shift) = offset is { } c ? ((float)(c / 2), (float)(centre - Math.Log(2))) : (0, (float)centre);
        var (factor, isLog) = ((float)(1 / scale), offset is not null);
        Span<float> tail = stackalloc float[Width];
        for (var i = 0; i < results.Length; i += Width)
        {
            var count = Math.Min(Width, results.Length - i);
            if (count < Width)
            {
                values.Slice(i, count).CopyTo(tail);
            }

            var x = Vector256.Create(count < Width ? tail : values[i..]);
            x = ((isLog ? Vector256.Log((x * 0.5f) + Vector256.Create(half)) : x) - Vector256.Create(shift)) * factor;
            x.CopyTo(count < Width ? tail : results[i..]);
            if (count < Width)
            {
                tail[..count].CopyTo(results[i..]);
            }
        }
    }

    /// <summary>The highest value, or 0 if that is higher.</summary>
    public static float Max(ReadOnlySpan<float> values)
    {
        var (i, lanes, highest) = (0, Vector256<float>.Zero, 0f);
        for (; i + Vector256<float>.Count <= values.Length; i += Vector256<float>.Count)
        {
            lanes = Vector256.MaxNative(lanes, Vector256.Create(values[i..]));
        }

        for (var lane = 0; lane < Vector256<float>.Count; lane++)
        {
            highest = float.MaxNative(highest, lanes[lane]);
        }

        foreach (var value in values[i..])
        {
            highest = float.MaxNative(highest, value);
        }

        return highest;
    }
}
