using System.Buffers.Binary;
using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.State.Machines.Shard;

/// <summary>
/// A row's new value, as a difference from its old one. Changing one element alters a few bytes in each of several pages.
/// <para>
/// Persisted and on the wire: a checksum of the new value (4 bytes), then literals and copies in turn, beginning and ending with a literal.
/// A literal is its length (varint) and its bytes. A copy is an offset into the old value and a length (varints).
/// </para>
/// </summary>
internal static class RowDelta
{
    /// <summary>The longest value, old or new. Only a page with a single large element is longer.</summary>
    public const int MaxValueBytes = 8 << 10;

    /// <summary>A delta is at most this much longer than the new value: the checksum and the last literal's length.</summary>
    public const int MaxOverheadBytes = sizeof(uint) + 2;

    // A copy and the next literal's length take up to six bytes, so a copy of this length always saves some.
    private const int MinCopyBytes = 8;
    private const int WindowBytes = 16;
    private const int IndexBits = 10;

    /// <summary>Returns the length of the delta.</summary>
    public static int Encode(ReadOnlySpan<byte> old, ReadOnlySpan<byte> value, Span<byte> delta)
    {
        Span<ushort> index = stackalloc ushort[1 << IndexBits];
        for (var i = 0; i + WindowBytes <= old.Length; i += MinCopyBytes)
        {
            index[SlotOf(old[i..])] = (ushort)i;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(delta, Checksum(value));
        var (written, literal, shift) = (sizeof(uint), 0, 0);
        for (var at = 0; at + MinCopyBytes <= value.Length;)
        {
            // The bytes most likely lie where the last copy would go on, or equally far from the end.
            var rest = value[at..];
            var match = Longer(old, rest, at + shift, default);
            match = Longer(old, rest, old.Length - rest.Length, match);
            var (from, length) = rest.Length < WindowBytes ? match : Longer(old, rest, index[SlotOf(rest)], match);
            if (length < MinCopyBytes)
            {
                at++;
                continue;
            }

            while (at > literal && from > 0 && value[at - 1] == old[from - 1])
            {
                (at, from, length) = (at - 1, from - 1, length + 1);
            }

            written += WriteLiteral(delta[written..], value[literal..at]);
            written += WireWriter.Varint(delta[written..], (ulong)from);
            written += WireWriter.Varint(delta[written..], (ulong)length);
            shift = from - at;
            literal = at += length;
        }

        return written + WriteLiteral(delta[written..], value[literal..]);
    }

    /// <summary>False if the delta is malformed, or was made from another old value.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> old, ReadOnlySpan<byte> delta, Span<byte> value, out int length)
    {
        var reader = new WireReader(delta);
        var checksum = reader.Take(sizeof(uint));
        length = 0;
        for (var isLiteral = true; reader.Left > 0; isLiteral = !isLiteral)
        {
            var source = isLiteral ? default : old[reader.Count(old.Length)..];
            var part = isLiteral ? reader.Bytes(MaxValueBytes) : source[..reader.Count(source.Length)];
            if (!part.TryCopyTo(value[length..]))
            {
                return false;
            }

            length += part.Length;
        }

        return !reader.Failed && BinaryPrimitives.ReadUInt32LittleEndian(checksum) == Checksum(value[..length]);
    }

    private static uint Checksum(ReadOnlySpan<byte> value) => (uint)TableHash.OfKey(value);

    private static int SlotOf(ReadOnlySpan<byte> window)
    {
        var state = (MemoryMarshal.Read<ulong>(window) * 31) + MemoryMarshal.Read<ulong>(window[sizeof(ulong)..]);
        return (int)(TableHash.Next(ref state) >> (64 - IndexBits));
    }

    private static (int From, int Length) Longer(ReadOnlySpan<byte> old, ReadOnlySpan<byte> rest, int from, (int From, int Length) best) =>
        (uint)from < (uint)old.Length && old[from..].CommonPrefixLength(rest) is var length && length > best.Length ? (from, length) : best;

    private static int WriteLiteral(Span<byte> to, ReadOnlySpan<byte> literal)
    {
        var head = WireWriter.Varint(to, (ulong)literal.Length);
        literal.CopyTo(to[head..]);
        return head + literal.Length;
    }
}
