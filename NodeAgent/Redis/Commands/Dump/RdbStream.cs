using System.Buffers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands.Streams;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>
/// A stream in the RDB format: nodes, metadata, consumer groups. A node is a base id and a listpack. The listpack starts with the counts of
/// live and deleted entries, the shared field names and a 0. Each entry follows as flags, the id minus the base id, its values (with their
/// names unless it has the shared ones), and the number of those elements.
/// </summary>
internal static class RdbStream
{
    private const int Deleted = 1;
    private const int SharesNames = 2;
    private const int NodeEntries = 100;

    public static void Read(ref RdbReader reader, RdbType type, RestoredValue stream)
    {
        StreamId top = default;
        for (var nodes = reader.Length(); nodes > 0; nodes--)
        {
            var baseId = reader.String();
            PayloadException.Require(baseId.Length == StreamId.Bytes);
            ReadNode(new PackedReader(reader.String(), Packing.Listpack), StreamId.Read(baseId), ref top, stream);
        }

        var length = reader.Length();
        var header = new StreamHeader(new StreamId(reader.Length(), reader.Length()), default, length);
        if (type != RdbType.Stream)
        {
            // The first id follows from the entries.
            _ = (reader.Length(), reader.Length());
            header = new StreamHeader(header.LastId, new StreamId(reader.Length(), reader.Length()), reader.Length());
        }

        PayloadException.Require(length == (ulong)stream.Count && header.LastId.Value >= top.Value);
        if (reader.Length() > 0)
        {
            throw new PayloadException("ERR stream consumer groups are not supported; remove them at the source with XGROUP DESTROY");
        }

        stream.Header = header.Write(stackalloc byte[StreamHeader.Bytes]).ToArray();
    }

    public static void Write(Collection stream, IBufferWriter<byte> to)
    {
        var node = new ListpackWriter();
        to.RdbLength((ulong)((stream.Count + NodeEntries - 1) / NodeEntries));
        for (var first = 0L; first < stream.Count; first += NodeEntries)
        {
            to.RdbString(stream.Items.At(first).Key);
            WriteNode(stream.Items.At(first), stream.Items.Range(first, NodeEntries), node);
            node.Flush(to);
        }

        var header = StreamHeader.Of(stream);
        to.RdbLength((ulong)stream.Count);
        foreach (var id in new[] { header.LastId, stream.Count > 0 ? StreamId.Read(stream.Items.At(0).Key) : default, header.MaxDeletedId })
        {
            to.RdbLength(id.Ms);
            to.RdbLength(id.Sequence);
        }

        to.RdbLength(header.EntriesAdded);
        to.RdbLength(0);
    }

    private static void ReadNode(PackedReader node, StreamId baseId, ref StreamId top, RestoredValue stream)
    {
        var (live, deleted, sharedCount) = (node.NextInteger(), node.NextInteger(), node.NextInteger());
        var shared = new ArrayBufferWriter<byte>();
        for (var i = 0L; i < sharedCount; i++)
        {
            shared.Bytes(node.Next());
        }

        PayloadException.Require(node.NextInteger() == 0);
        var entry = new ArrayBufferWriter<byte>();
        Span<byte> key = stackalloc byte[StreamId.Bytes];
        while (node.HasMore())
        {
            var flags = node.NextInteger();
            var id = new StreamId(baseId.Ms + (ulong)node.NextInteger(), baseId.Sequence + (ulong)node.NextInteger());
            var (isLive, sharesNames) = ((flags & Deleted) == 0, (flags & SharesNames) != 0);
            var fields = sharesNames ? sharedCount : node.NextInteger();
            var names = new WireReader(shared.WrittenSpan);
            entry.ResetWrittenCount();
            for (var i = 0L; i < fields; i++)
            {
                var name = sharesNames ? names.Bytes(int.MaxValue) : node.Next();
                var value = node.Next();
                if (isLive)
                {
                    stream.Budget.Store(name, value);
                    entry.Bytes(name);
                    entry.Bytes(value);
                }
            }

            PayloadException.Require(fields > 0 && node.NextInteger() == ElementsOf(fields, sharesNames));
            (live, deleted) = isLive ? (live - 1, deleted) : (live, deleted - 1);
            if (isLive)
            {
                PayloadException.Require(id.Value > top.Value);
                top = id;
                stream.AddEntry(id.Write(key), entry.WrittenSpan);
            }
        }

        PayloadException.Require(live == 0 && deleted == 0);
    }

    private static void WriteNode(Element first, ElementCursor entries, ListpackWriter node)
    {
        var baseId = StreamId.Read(first.Key);
        node.Add(entries.Count);
        node.Add(0);
        node.Add(StreamEntries.CountParts(first.Value) / 2);
        WriteFields(first.Value, node, withNames: true, withValues: false);
        node.Add(0);
        foreach (var entry in entries)
        {
            var (id, fields) = (StreamId.Read(entry.Key), StreamEntries.CountParts(entry.Value) / 2);
            var sharesNames = HaveSameNames(first.Value, entry.Value);
            node.Add(sharesNames ? SharesNames : 0);
            node.Add((long)(id.Ms - baseId.Ms));
            node.Add((long)(id.Sequence - baseId.Sequence));
            if (!sharesNames)
            {
                node.Add(fields);
            }

            WriteFields(entry.Value, node, withNames: !sharesNames, withValues: true);
            node.Add(ElementsOf(fields, sharesNames));
        }
    }

    private static long ElementsOf(long fields, bool sharesNames) => sharesNames ? 3 + fields : 4 + (2 * fields);

    private static void WriteFields(ReadOnlySpan<byte> entry, ListpackWriter node, bool withNames, bool withValues)
    {
        var parts = new WireReader(entry);
        for (var isName = true; parts.Left > 0; isName = !isName)
        {
            var part = parts.Bytes(int.MaxValue);
            if (isName ? withNames : withValues)
            {
                node.Add(part);
            }
        }
    }

    private static bool HaveSameNames(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        var left = new WireReader(one);
        var right = new WireReader(other);
        while (left.Left > 0 && right.Left > 0)
        {
            if (!left.Bytes(int.MaxValue).SequenceEqual(right.Bytes(int.MaxValue)))
            {
                return false;
            }

            _ = left.Bytes(int.MaxValue);
            _ = right.Bytes(int.MaxValue);
        }

        return left.AtEnd && right.AtEnd;
    }
}
