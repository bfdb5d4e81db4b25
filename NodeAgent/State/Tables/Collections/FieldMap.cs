using System.Buffers.Binary;

namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>
/// An unordered map on a <see cref="Tree"/>. A small one is packed: one leaf in insertion order, like a listpack. A larger one is sorted
/// by the field's hash, which makes a hash bound a scan cursor that survives any change.
/// </summary>
internal sealed class FieldMap(Tree tree)
{
    public const int MaxPackedFields = 128;
    public const int MaxPackedBytes = 4096;

    private const int HashBytes = sizeof(uint);
    private const int KeyOnStack = 256;

    // An entry's offset and key length, and the header of a page that was empty.
    private const int EntryOverhead = 4 + Page.HeaderBytes;

    public long Count => tree.Count;

    public bool IsPacked { get; private set; }

    internal Tree Tree => tree;

    private int Prefix => IsPacked ? 0 : HashBytes;

    /// <summary>The element of a rank from 0 to <see cref="Count"/> - 1, for random picks. Any change may reassign the ranks.</summary>
    public Element At(long rank)
    {
        var entry = tree.At(rank);
        return new Element(entry.Key[Prefix..], entry.Value);
    }

    public ElementCursor All() => Range(0, Count);

    public ElementCursor Range(long first, long count) => tree.Range(first, count) with { HiddenKeyBytes = Prefix };

    public bool Contains(ReadOnlySpan<byte> field) => TryGet(field, out _);

    public bool TryGet(scoped ReadOnlySpan<byte> field, out ReadOnlySpan<byte> value)
    {
        if (!IsPacked)
        {
            return tree.TryGet(KeyOf(field, stackalloc byte[KeyOnStack]), out value);
        }

        var rank = tree.Root.IndexOf(field);
        value = rank < 0 ? default : tree.Root[rank].Value;
        return rank >= 0;
    }

    /// <summary>Adds or replaces a field. True if it is new.</summary>
    public bool Put(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        if (!IsPacked)
        {
            return tree.Put(KeyOf(field, stackalloc byte[KeyOnStack]), value);
        }

        var rank = tree.Root.IndexOf(field);
        var growth = rank < 0 ? (long)EntryOverhead + field.Length + value.Length : value.Length - tree.Root[rank].Value.Length;
        if (tree.Root.Bytes.Length + growth > MaxPackedBytes || (rank < 0 && Count == MaxPackedFields))
        {
            return Unpack(field.ToArray(), value.ToArray());
        }

        if (rank < 0)
        {
            tree.InsertElement(Count, new Element(field, value));
        }
        else
        {
            tree.Replace(rank, value);
        }

        return rank < 0;
    }

    /// <summary>Adds a field without a value. If it exists, nothing changes and the result is false.</summary>
    public bool Add(ReadOnlySpan<byte> field) => !Contains(field) && Put(field, []);

    /// <summary>False if there is no such field.</summary>
    public bool Remove(ReadOnlySpan<byte> field)
    {
        if (!IsPacked)
        {
            return tree.Remove(KeyOf(field, stackalloc byte[KeyOnStack]));
        }

        var rank = tree.Root.IndexOf(field);
        if (rank >= 0)
        {
            RemoveAt(rank);
        }

        return rank >= 0;
    }

    public void RemoveAt(long rank) => tree.RemoveRange(rank, 1);

    /// <summary>
    /// About <paramref name="count"/> elements from a cursor on, or all of a packed map. Cursor 0 starts and ends a scan, which returns
    /// every field that exists throughout it.
    /// </summary>
    public ElementCursor Scan(ulong cursor, long count, out ulong next)
    {
        next = 0;
        var first = IsPacked ? 0 : RankOfHash(cursor);
        if (IsPacked || count >= Count - first)
        {
            return Range(first, Count);
        }

        // A cursor cannot point between two fields with the same hash.
        var bound = BinaryPrimitives.ReadUInt32BigEndian(tree.At(first + count - 1).Key) + 1UL;
        var end = RankOfHash(bound);
        next = end < Count ? bound : 0;
        return Range(first, end - first);
    }

    internal void Load(ReadOnlySpan<byte> root, bool isPacked)
    {
        tree.Load(root);
        (IsPacked, tree.RootLeafBytes) = (isPacked, isPacked ? MaxPackedBytes : TreeBalance.PageBytes);
    }

    internal static ReadOnlySpan<byte> KeyOf(scoped ReadOnlySpan<byte> field, Span<byte> buffer)
    {
        var key = HashBytes + field.Length <= buffer.Length ? buffer[..(HashBytes + field.Length)] : new byte[HashBytes + field.Length];
        BinaryPrimitives.WriteUInt32BigEndian(key, (uint)(TableHash.OfKey(field) >> 32));
        field.CopyTo(key[HashBytes..]);
        return key;
    }

    private long RankOfHash(ulong hash)
    {
        Span<byte> key = stackalloc byte[HashBytes];
        BinaryPrimitives.WriteUInt32BigEndian(key, (uint)hash);
        return hash > uint.MaxValue ? Count : tree.Rank(key);
    }

    /// <summary>Sorts the map by hash, then puts the field that did not fit.</summary>
    private bool Unpack(byte[] field, byte[] value)
    {
        var packed = new Page(tree.Root.Bytes.ToArray());
        Load([], isPacked: false);
        for (var i = 0; i < packed.Count; i++)
        {
            _ = Put(packed[i].Key, packed[i].Value);
        }

        return Put(field, value);
    }
}
