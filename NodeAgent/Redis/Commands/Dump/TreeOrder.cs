using System.Buffers;
using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>
/// Turns a large collection's elements into the input of <see cref="TreeLoader"/>. The leader sorts them on a worker, so that applying the
/// entry does not hold up the raft loop for long.
/// </summary>
internal static class TreeOrder
{
    private const int KeyOnStack = 256;

    /// <summary>The entries of <see cref="Collection.Items"/>.</summary>
    public static ReadOnlySpan<byte> Items(RestoredValue value) => value.Kind switch
    {
        ValueKind.List or ValueKind.Stream => value.Body,
        ValueKind.SortedSet => Sorted(value, byScore: true),
        _ => [],
    };

    /// <summary>The entries of <see cref="Collection.Fields"/>.</summary>
    public static ReadOnlySpan<byte> Fields(RestoredValue value) =>
        value.Kind is ValueKind.List or ValueKind.Stream ? [] : Sorted(value, byScore: false);

    private static ReadOnlySpan<byte> Sorted(RestoredValue collection, bool byScore)
    {
        var entries = new ArrayBufferWriter<byte>(collection.Body.Length);
        var order = new (ulong Prefix, int Start, int End)[collection.Count];
        var elements = new WireReader(collection.Body);
        Span<byte> buffer = stackalloc byte[KeyOnStack];
        for (var i = 0; i < order.Length; i++)
        {
            var name = elements.Bytes(int.MaxValue);
            var value = elements.Bytes(int.MaxValue);
            var start = entries.WrittenCount;
            var key = byScore ? (byte[])[.. value, .. name] : FieldMap.KeyOf(name, buffer);
            entries.Bytes(key);
            entries.Bytes(byScore ? [] : value);
            var prefix = byScore ? BinaryPrimitives.ReadUInt64BigEndian(key) : BinaryPrimitives.ReadUInt32BigEndian(key);
            order[i] = (prefix, start, entries.WrittenCount);
        }

        Array.Sort(order, (a, b) => a.Prefix != b.Prefix ? a.Prefix.CompareTo(b.Prefix) : KeyAt(a.Start).SequenceCompareTo(KeyAt(b.Start)));
        var sorted = new ArrayBufferWriter<byte>(entries.WrittenCount);
        foreach (var (_, start, end) in order)
        {
            sorted.Write(entries.WrittenSpan[start..end]);
        }

        return sorted.WrittenSpan;

        ReadOnlySpan<byte> KeyAt(int start) => new WireReader(entries.WrittenSpan[start..]).Bytes(int.MaxValue);
    }
}
