using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// Numbers of at least 0 in 16 bits: 6 bits of exponent, 10 of mantissa. Relative error at most 2^-11 from 1e-6 to 1.7e13; what is smaller
/// becomes 0, what is larger the largest. Persisted: the coding never changes.
/// </summary>
/// <remarks>The loops over a frame are optimized at once: a busy process would run them unoptimized for many seconds.</remarks>
internal static class Quantised
{
    private const ushort Gap = 0xFFFF;
    private const int MantissaBits = 10;
    private const int LeastExponent = -20;
    private const int Bias = (127 + LeastExponent) << MantissaBits;

    /// <summary>Share of the total below which a rate is stored with <see cref="MinorBits"/> mantissa bits.</summary>
    private const float MinorShare = 0.001f;

    private const int MinorBits = 6;

    /// <summary>The code of a value; NaN has its own.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ushort Encode(float value)
    {
        if (float.IsNaN(value))
        {
            return Gap;
        }

        if (value <= 0)
        {
            return 0;
        }

        var rounded = (int)((BitConverter.SingleToUInt32Bits(value) + (1u << (22 - MantissaBits))) >> (23 - MantissaBits)) - Bias;
        return (ushort)Math.Clamp(rounded, 0, Gap - 1);
    }

    /// <summary>The codes of values.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static ushort[] Encode(ReadOnlySpan<float> values)
    {
        var (codes, i) = (GC.AllocateUninitializedArray<ushort>(values.Length), 0);
        for (; i + Vector<ushort>.Count <= codes.Length; i += Vector<ushort>.Count)
        {
            var (first, second) = (new Vector<float>(values[i..]), new Vector<float>(values[(i + Vector<float>.Count)..]));
            Vector.Narrow(CodesOf(first), CodesOf(second)).CopyTo(codes, i);
        }

        for (; i < codes.Length; i++)
        {
            codes[i] = Encode(values[i]);
        }

        return codes;
    }

    /// <summary>
    /// The codes of the segments' rates. One below a thousandth of their total is rounded to within 0.8 %: finer digits are noise, take a
    /// third of the room, and average out in the sum of a shard.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static ushort[] EncodeRates(ReadOnlySpan<float> rates)
    {
        const int Dropped = MantissaBits - MinorBits;
        const ushort BelowHalf = (1 << (Dropped - 1)) - 1;
        double total = 0;
        foreach (var rate in rates)
        {
            if (rate > 0)
            {
                total += rate;
            }
        }

        // Ties go to the even neighbour, so that sums stay unbiased.
        var (codes, minor, i) = (Encode(rates), Math.Min(Encode((float)(MinorShare * total)), (ushort)(Gap - (1 << Dropped))), 0);
        for (; i + Vector<ushort>.Count <= codes.Length; i += Vector<ushort>.Count)
        {
            var exact = new Vector<ushort>(codes, i);
            var rounded = (exact + new Vector<ushort>(BelowHalf) + ((exact >> Dropped) & Vector<ushort>.One)) >> Dropped << Dropped;
            Vector.ConditionalSelect(Vector.LessThan(exact, new Vector<ushort>(minor)), rounded, exact).CopyTo(codes, i);
        }

        foreach (ref var code in codes.AsSpan(i))
        {
            code = code < minor ? (ushort)((code + BelowHalf + ((code >> Dropped) & 1)) >> Dropped << Dropped) : code;
        }

        return codes;
    }

    /// <summary>The values of codes, given as their high and low bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Decode(ReadOnlySpan<byte> high, ReadOnlySpan<byte> low, Span<float> values)
    {
        var i = 0;
        for (; i + Vector<byte>.Count <= values.Length; i += Vector<byte>.Count)
        {
            Vector.Widen(new Vector<byte>(high[i..]), out var firstHigh, out var secondHigh);
            Vector.Widen(new Vector<byte>(low[i..]), out var firstLow, out var secondLow);
            Decode((firstHigh << 8) | firstLow, values[i..]);
            Decode((secondHigh << 8) | secondLow, values[(i + Vector<ushort>.Count)..]);
        }

        for (; i < values.Length; i++)
        {
            values[i] = Decode((ushort)((high[i] << 8) | low[i]));
        }
    }

    /// <summary>The value of a code.</summary>
    public static float Decode(ushort code) => code switch
    {
        0 => 0,
        Gap => float.NaN,
        _ => BitConverter.UInt32BitsToSingle((uint)(code + Bias) << (23 - MantissaBits)),
    };

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<uint> CodesOf(Vector<float> values)
    {
        var rounded = (Vector.AsVectorInt32(values) + new Vector<int>(1 << (22 - MantissaBits))) >> (23 - MantissaBits);
        var codes = Vector.Clamp(rounded - new Vector<int>(Bias), Vector<int>.Zero, new Vector<int>(Gap - 1));
        var isNumber = Vector.Equals(values, values);
        return Vector.AsVectorUInt32(
            Vector.ConditionalSelect(isNumber, codes & Vector.GreaterThan(values, Vector<float>.Zero), new Vector<int>(Gap)));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Decode(Vector<ushort> codes, Span<float> values)
    {
        Vector.Widen(codes, out var first, out var second);
        var bits = MemoryMarshal.Cast<float, uint>(values);
        BitsOf(first).CopyTo(bits);
        BitsOf(second).CopyTo(bits[Vector<uint>.Count..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<uint> BitsOf(Vector<uint> codes) => Vector.ConditionalSelect(
        Vector.Equals(codes, new Vector<uint>(Gap)), new Vector<uint>(BitConverter.SingleToUInt32Bits(float.NaN)),
        Vector.AndNot((codes + new Vector<uint>(Bias)) << (23 - MantissaBits), Vector.Equals(codes, Vector<uint>.Zero)));
}
