using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Platform.Primitives;

/// <summary>Writes what <see cref="WireReader"/> reads.</summary>
internal static class WireWriter
{
    /// <summary>What a number takes at most.</summary>
    public const int MaxVarintBytes = 10;

    public static void U8(this IBufferWriter<byte> to, byte value)
    {
        to.GetSpan(1)[0] = value;
        to.Advance(1);
    }

    public static void Flag(this IBufferWriter<byte> to, bool value) => to.U8(value ? (byte)1 : (byte)0);

    public static void U16(this IBufferWriter<byte> to, ushort value)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(to.GetSpan(2), value);
        to.Advance(2);
    }

    public static void U64(this IBufferWriter<byte> to, ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(to.GetSpan(8), value);
        to.Advance(8);
    }

    public static void I64(this IBufferWriter<byte> to, long value) => to.U64((ulong)value);

    public static void Varint(this IBufferWriter<byte> to, ulong value) => to.Advance(Varint(to.GetSpan(MaxVarintBytes), value));

    /// <summary>Writes a number at the beginning of a span; answers the bytes that it takes.</summary>
    public static int Varint(Span<byte> span, ulong value)
    {
        var length = 0;
        while (value >= 0x80)
        {
            span[length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        span[length++] = (byte)value;
        return length;
    }

    /// <summary>A count or size as a varint. A negative one is written as 0.</summary>
    public static void Number(this IBufferWriter<byte> to, long value) => to.Varint((ulong)Math.Max(0, value));

    /// <summary>A measurement, rounded to a whole number from 0 to 2^53. Anything else is written as 0.</summary>
    public static void Figure(this IBufferWriter<byte> to, double value) => to.Varint(value is > 0 and < 9e15 ? (ulong)Math.Round(value) : 0);

    public static void Node(this IBufferWriter<byte> to, NodeId id) => to.U64(id.Value);

    /// <summary>A one-byte length and the text in UTF-8.</summary>
    /// <exception cref="ArgumentException">The text is longer than 255 bytes.</exception>
    public static void ShortText(this IBufferWriter<byte> to, string text)
    {
        var count = Encoding.UTF8.GetByteCount(text);
        if (count > byte.MaxValue)
        {
            throw new ArgumentException($"Text of {count} bytes is longer than {byte.MaxValue}.");
        }

        to.U8((byte)count);
        Encoding.UTF8.GetBytes(text, to);
    }

    public static void Bytes(this IBufferWriter<byte> to, ReadOnlySpan<byte> value)
    {
        // Asked for whole: a writer that grows by what is written piece by piece copies a large value several times.
        to.Varint((ulong)value.Length);
        value.CopyTo(to.GetSpan(value.Length));
        to.Advance(value.Length);
    }
}
