using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>
/// A read-only view of one node of a <see cref="Tree"/>. The default value is an empty leaf.
/// <para>
/// Persisted, little-endian: level (1 byte; 0 is a leaf, bit 7 means 4-byte offsets), entry count (2), the end offset of each entry
/// (2 or 4), then the entries. An entry is its key's length (varint), the key and the value. In an inner page the key is the lower
/// bound of a child's keys (ignored for the first child), and the value is the child's page id (8) and element count (5).
/// </para>
/// </summary>
internal readonly ref struct Page
{
    public const int HeaderBytes = 3;
    public const int ChildBytes = 13;
    public const byte WideFlag = 0x80;

    private readonly ReadOnlySpan<byte> ends;
    private readonly bool isWide;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Page(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return;
        }

        Bytes = bytes;
        isWide = (bytes[0] & WideFlag) != 0;
        Level = bytes[0] & ~WideFlag;
        Count = BinaryPrimitives.ReadUInt16LittleEndian(bytes[1..]);
        ends = bytes.Slice(HeaderBytes, Count * (isWide ? 4 : 2));
        Entries = bytes[(HeaderBytes + ends.Length)..];
    }

    public ReadOnlySpan<byte> Bytes { get; }

    public ReadOnlySpan<byte> Entries { get; }

    /// <summary>The end offsets of the entries; empty if they have four bytes.</summary>
    public ReadOnlySpan<byte> NarrowEnds => isWide ? default : ends;

    public int Level { get; }

    public int Count { get; }

    public bool IsLeaf => Level == 0;

    /// <summary>Where an entry starts in <see cref="Entries"/>; for <see cref="Count"/>, where the last one ends.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Start(int index) => index == 0 ? 0
        : isWide ? BinaryPrimitives.ReadInt32LittleEndian(ends[(4 * (index - 1))..])
        : BinaryPrimitives.ReadUInt16LittleEndian(ends[(2 * (index - 1))..]);

    public Element this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            var entry = Entries[Start(index)..Start(index + 1)];
            var (keyLength, at) = (entry[0] & 0x7f, 1);
            for (var shift = 7; entry[at - 1] >= 0x80; shift += 7)
            {
                keyLength |= (entry[at++] & 0x7f) << shift;
            }

            return new Element(entry.Slice(at, keyLength), entry[(at + keyLength)..]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong ChildId(int index) => BinaryPrimitives.ReadUInt64LittleEndian(Entries[(Start(index + 1) - ChildBytes)..]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long ChildCount(int index) => (long)(BinaryPrimitives.ReadUInt64LittleEndian(Entries[(Start(index + 1) - 8)..]) >> 24);

    /// <summary>The number of elements in and under the first <paramref name="entries"/> entries.</summary>
    public long ElementsBefore(int entries)
    {
        if (IsLeaf)
        {
            return entries;
        }

        var sum = 0L;
        for (var i = 0; i < entries; i++)
        {
            sum += ChildCount(i);
        }

        return sum;
    }

    /// <summary>The first entry from <paramref name="low"/> on whose key is not less than <paramref name="key"/>.</summary>
    public int LowerBound(ReadOnlySpan<byte> key, int low, out bool isEqual)
    {
        var high = Count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            var order = this[middle].Key.SequenceCompareTo(key);
            if (order == 0)
            {
                isEqual = true;
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
        }

        isEqual = false;
        return low;
    }

    /// <summary>The entry with this key in an unsorted leaf, or -1.</summary>
    public int IndexOf(ReadOnlySpan<byte> key)
    {
        // Most entries are ruled out by the first byte of their key's length, or by their key's last byte.
        var isShort = key.Length is > 0 and < 0x80;
        for (var i = 0; i < Count; i++)
        {
            var start = Start(i);
            if ((!isShort || (Entries[start] == key.Length && Entries[start + key.Length] == key[^1])) && this[i].Key.SequenceEqual(key))
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>Writes the value of an inner page's entry.</summary>
    public static void WriteChild(Span<byte> to, ulong id, long count)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(to[(ChildBytes - 8)..], (ulong)count << 24);
        BinaryPrimitives.WriteUInt64LittleEndian(to, id);
    }
}
