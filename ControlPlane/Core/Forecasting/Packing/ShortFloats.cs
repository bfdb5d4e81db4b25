using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Packing;

/// <summary>
/// Floats with the 10 mantissa bits that the load history has, in 16 bits each: the sign, and the distance from the array's smallest
/// magnitude. An array that spans more than 31 binary orders is kept as it is. Persisted.
/// </summary>
internal static class ShortFloats
{
    private const int Dropped = 13;
    private const uint Sign = 0x8000_0000;
    private const uint Infinity = 0x7F80_0000;
    private const uint Half = 1u << (Dropped - 1);
    private const int NotANumber = 0x7FFF;
    private const int Plain = -1;
    private const int Width = 8;

    /// <summary>The nearest value that survives <see cref="Write"/>. The relative error is at most 2^-11.</summary>
    public static float Round(float value)
    {
        var bits = BitConverter.SingleToUInt32Bits(value);
        return BitConverter.UInt32BitsToSingle(((bits & ~Sign) < Infinity - Half ? bits + Half : bits) >> Dropped << Dropped);
    }

    /// <inheritdoc cref="Round(float)"/>
    public static void Round(Span<float> values)
    {
        var vectors = MemoryMarshal.Cast<float, Vector256<int>>(values);
        foreach (ref var bits in vectors)
        {
            var isRounded = Vector256.LessThan(bits & Many(~Sign), Many(Infinity - Half));
            bits = (bits + (isRounded & Many(Half))) >>> Dropped << Dropped;
        }

        foreach (ref var value in values[(Width * vectors.Length)..])
        {
            value = Round(value);
        }
    }

    /// <summary>Writes rounded values into at most 4 + 4 × their number of bytes, and returns how many it used.</summary>
    public static int Write(ReadOnlySpan<float> values, Span<byte> into)
    {
        var (least, most) = Range(values);
        var floor = most == 0 ? 0 : (int)(least >> Dropped) - 1;
        if ((most >> Dropped) - floor >= NotANumber)
        {
            MemoryMarshal.Write(into, Plain);
            MemoryMarshal.AsBytes(values).CopyTo(into[sizeof(int)..]);
            return sizeof(int) + (sizeof(float) * values.Length);
        }

        MemoryMarshal.Write(into, floor);
        var all = MemoryMarshal.Cast<float, int>(values);
        var codes = MemoryMarshal.Cast<byte, ushort>(into[sizeof(int)..])[..all.Length];
        var i = 0;
        for (; i + Width <= all.Length; i += Width)
        {
            Encode(Vector256.Create(all[i..]), floor).CopyTo(codes[i..]);
        }

        for (; i < all.Length; i++)
        {
            codes[i] = Encode(Vector256.Create(all[i]), floor)[0];
        }

        return sizeof(int) + (sizeof(ushort) * values.Length);
    }

    /// <summary>Reads what <see cref="Write"/> wrote, and returns its length in bytes.</summary>
    public static int Read(ReadOnlySpan<byte> from, Span<float> values)
    {
        var floor = MemoryMarshal.Read<int>(from);
        if (floor == Plain)
        {
            from.Slice(sizeof(int), sizeof(float) * values.Length).CopyTo(MemoryMarshal.AsBytes(values));
            return sizeof(int) + (sizeof(float) * values.Length);
        }

        var all = MemoryMarshal.Cast<float, uint>(values);
        var codes = MemoryMarshal.Cast<byte, ushort>(from[sizeof(int)..])[..all.Length];
        var i = 0;
        for (; i + Width <= all.Length; i += Width)
        {
            Decode(Vector128.Create(codes[i..]), floor).CopyTo(all[i..]);
        }

        for (; i < all.Length; i++)
        {
            all[i] = Decode(Vector128.Create(codes[i]), floor)[0];
        }

        return sizeof(int) + (sizeof(ushort) * values.Length);
    }

    private static Vector256<int> Many(uint bits) => Vector256.Create(bits).AsInt32();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<uint> Decode(Vector128<ushort> codes, int floor)
    {
        var wide = Vector256.WidenLower(codes.ToVector256Unsafe()).AsInt32();
        var code = wide & Many(NotANumber);
        var magnitude = Vector256.AndNot((code + Many((uint)floor)) << Dropped, Vector256.Equals(code, default));
        magnitude = Vector256.ConditionalSelect(Vector256.Equals(code, Many(NotANumber)), Many(Infinity | (1u << 22)), magnitude);
        return (magnitude | ((wide << 16) & Many(Sign))).AsUInt32();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<ushort> Encode(Vector256<int> bits, int floor)
    {
        var magnitude = bits & Many(~Sign);
        var code = Vector256.AndNot((magnitude >>> Dropped) - Many((uint)floor), Vector256.Equals(magnitude, default));
        code = Vector256.ConditionalSelect(Vector256.GreaterThan(magnitude, Many(Infinity)), Many(NotANumber), code);
        code |= (bits & Many(Sign)) >>> 16;
        return Vector128.Narrow(code.GetLower(), code.GetUpper()).AsUInt16();
    }

    // The smallest and largest magnitude, without zeros and NaNs.
    private static (uint Least, uint Most) Range(ReadOnlySpan<float> values)
    {
        var all = MemoryMarshal.Cast<float, int>(values);
        var (lows, highs) = (Vector256<uint>.AllBitsSet, Vector256<uint>.Zero);
        for (var i = 0; i < all.Length; i += i + Width <= all.Length ? Width : 1)
        {
            var magnitude = (i + Width <= all.Length ? Vector256.Create(all[i..]) : Vector256.Create(all[i])) & Many(~Sign);
            magnitude = Vector256.AndNot(magnitude, Vector256.GreaterThan(magnitude, Many(Infinity)));
            lows = Vector256.Min(lows, (magnitude | Vector256.Equals(magnitude, default)).AsUInt32());
            highs = Vector256.Max(highs, magnitude.AsUInt32());
        }

        var (least, most) = (uint.MaxValue, 0u);
        for (var k = 0; k < Width; k++)
        {
            (least, most) = (Math.Min(least, lows[k]), Math.Max(most, highs[k]));
        }

        return (least, most);
    }
}
