using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// What stands before a row of the log in its place. Persisted, little-endian: the fields in their order, <see cref="Length"/> in 4 bytes, CRC32C of all of it in 4. What stands
/// behind the row is left over from rows before it.
/// </summary>
/// <param name="Sequence">Ascending over all rows ever written; 0: never used.</param>
/// <param name="Group">Whose log, 4 bytes.</param>
/// <param name="Count">Entries, 4 bytes.</param>
/// <param name="First">Index of the first entry.</param>
/// <param name="LastTerm">Term of the last entry.</param>
/// <param name="Length">Bytes of the row.</param>
internal readonly record struct SlotHeader(long Sequence, ushort Group, int Count, ulong First, ulong LastTerm, int Length)
{
    /// <summary>Its size.</summary>
    public const int Bytes = 40;

    /// <summary>Index of the last entry.</summary>
    public ulong Last => First + (ulong)Count - 1;

    /// <summary>Writes it.</summary>
    public void Write(Span<byte> to)
    {
        BinaryPrimitives.WriteInt64LittleEndian(to, Sequence);
        BinaryPrimitives.WriteUInt32LittleEndian(to[8..], Group);
        BinaryPrimitives.WriteInt32LittleEndian(to[12..], Count);
        BinaryPrimitives.WriteUInt64LittleEndian(to[16..], First);
        BinaryPrimitives.WriteUInt64LittleEndian(to[24..], LastTerm);
        BinaryPrimitives.WriteInt32LittleEndian(to[32..], Length);
        BinaryPrimitives.WriteUInt32LittleEndian(to[36..], Crc32C.Of(to[..36]));
    }

    /// <summary>Reads one; null where the place was never used, or its header is damaged: a row that is missed is seen in its group's log.</summary>
    public static SlotHeader? TryRead(ReadOnlySpan<byte> from)
    {
        if (from.Length < Bytes || BinaryPrimitives.ReadUInt32LittleEndian(from[36..]) != Crc32C.Of(from[..36]))
        {
            return null;
        }

        var header = new SlotHeader(
            BinaryPrimitives.ReadInt64LittleEndian(from), (ushort)BinaryPrimitives.ReadUInt32LittleEndian(from[8..]), BinaryPrimitives.ReadInt32LittleEndian(from[12..]),
            BinaryPrimitives.ReadUInt64LittleEndian(from[16..]), BinaryPrimitives.ReadUInt64LittleEndian(from[24..]), BinaryPrimitives.ReadInt32LittleEndian(from[32..]));
        return header is { Sequence: > 0, Count: > 0, First: > 0, Length: >= 0 } ? header : null;
    }
}
