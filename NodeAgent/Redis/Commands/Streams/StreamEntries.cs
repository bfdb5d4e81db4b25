using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Streams;

/// <summary>Finds and returns a stream's entries. An entry's value is its fields and values in turn, each after its length.</summary>
internal static class StreamEntries
{
    /// <summary>The number of entries with a smaller id.</summary>
    public static long CountBelow(Collection stream, StreamId id) => stream.Items.Rank(id.Write(stackalloc byte[StreamId.Bytes]));

    /// <summary>The number of entries with this id or a smaller one.</summary>
    public static long CountThrough(Collection stream, StreamId id) =>
        stream.Items.Rank(id.Write(stackalloc byte[StreamId.Bytes]), out var found) + (found ? 1 : 0);

    /// <summary>The number of fields and values in an entry's value.</summary>
    public static int CountParts(ReadOnlySpan<byte> value)
    {
        var count = 0;
        for (var parts = new WireReader(value); parts.Left > 0; count++)
        {
            _ = parts.Bytes(int.MaxValue);
        }

        return count;
    }

    public static void Reply(ElementCursor entries, RespWriter reply)
    {
        reply.Array((int)entries.Count);
        foreach (var entry in entries)
        {
            reply.Array(2);
            StreamId.Read(entry.Key).Reply(reply);
            reply.Array(CountParts(entry.Value));
            for (var parts = new WireReader(entry.Value); parts.Left > 0;)
            {
                reply.Bulk(parts.Bytes(int.MaxValue));
            }
        }
    }
}
