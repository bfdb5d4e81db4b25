using System.Buffers.Binary;

namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>A score as 8 bytes whose bytewise order is the numeric order. Persisted. Negative zero is stored as zero.</summary>
internal static class ScoreKey
{
    public const int Bytes = sizeof(ulong);

    private const ulong Sign = 1UL << 63;

    public static void Write(Span<byte> to, double score)
    {
        var bits = BitConverter.DoubleToUInt64Bits(score == 0 ? 0 : score);
        BinaryPrimitives.WriteUInt64BigEndian(to, bits >= Sign ? ~bits : bits | Sign);
    }

    public static double Read(ReadOnlySpan<byte> from)
    {
        var bits = BinaryPrimitives.ReadUInt64BigEndian(from);
        return BitConverter.UInt64BitsToDouble(bits >= Sign ? bits ^ Sign : ~bits);
    }
}
