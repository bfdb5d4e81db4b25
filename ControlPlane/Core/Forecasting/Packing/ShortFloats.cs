using System.Runtime.InteropServices;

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

    /// <summary>The nearest value that survives <see cref="Write"/>. The relative error is at most 2^-11.</summary>
    public static float Round(float value)
    {
        var bits = BitConverter.SingleToUInt32Bits(value);
        return BitConverter.UInt32BitsToSingle(((bits & ~Sign) < Infinity - Half ? bits + Half : bits) >> Dropped << Dropped);
    }

    /// <inheritdoc cref="Round(float)"/>
    public static void Round(Span<float> values)
    {
        foreach (ref var value in values)
        {
            value = Round(value);
        }
    }

    /// <summary>Writes rounded values into at most 4 + 4 × their number of bytes, and returns how many it used.</summary>
    public static int Write(ReadOnlySpan<float> values, Span<byte> into)
    {
        var all = MemoryMarshal.Cast<float, uint>(values);
        var (least, most) = (uint.MaxValue, 0u);
        foreach (var bits in all)
        {
            if ((bits & ~Sign) is > 0 and <= Infinity and var magnitude)
            {
                (least, most) = (Math.Min(least, magnitude), Math.Max(most, magnitude));
            }
        }

        var floor = most == 0 ? 0 : (int)(least >> Dropped) - 1;
        if ((most >> Dropped) - floor >= NotANumber)
        {
            MemoryMarshal.Write(into, Plain);
            MemoryMarshal.AsBytes(values).CopyTo(into[sizeof(int)..]);
            return sizeof(int) + (sizeof(float) * values.Length);
        }

        MemoryMarshal.Write(into, floor);
        var codes = MemoryMarshal.Cast<byte, ushort>(into[sizeof(int)..])[..all.Length];
        for (var i = 0; i < all.Length; i++)
        {
            var magnitude = all[i] & ~Sign;
            var code = magnitude == 0 ? 0 : magnitude > Infinity ? NotANumber : (int)(magnitude >> Dropped) - floor;
            codes[i] = (ushort)(code | (int)((all[i] & Sign) >> 16));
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
        for (var i = 0; i < all.Length; i++)
        {
            var code = codes[i] & NotANumber;
            var magnitude = code == 0 ? 0 : code == NotANumber ? Infinity | (1u << 22) : (uint)(code + floor) << Dropped;
            all[i] = magnitude | (((uint)codes[i] << 16) & Sign);
        }

        return sizeof(int) + (sizeof(ushort) * values.Length);
    }
}
