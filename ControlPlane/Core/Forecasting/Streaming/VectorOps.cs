using System.Numerics;
using System.Numerics.Tensors;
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

    public static void Add(Span<float> sums, ReadOnlySpan<float> values) => TensorPrimitives.Add(sums, values[..sums.Length], sums);

    public static void Subtract(ReadOnlySpan<float> left, ReadOnlySpan<float> right, Span<float> differences) =>
        TensorPrimitives.Subtract(left[..differences.Length], right[..differences.Length], differences);

    public static void Multiply(Span<float> values, float factor) => TensorPrimitives.Multiply(values, factor, values);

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
    public static float Max(ReadOnlySpan<float> values) => values.IsEmpty ? 0 : float.MaxNumber(0, TensorPrimitives.MaxNumber(values));
}
