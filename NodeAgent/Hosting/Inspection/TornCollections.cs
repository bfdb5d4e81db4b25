using System.Buffers.Binary;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Hosting.Inspection;

/// <summary>A migration copies bucket by bucket, so an unfinished copy holds collections whose pages are absent or outdated.</summary>
internal static class TornCollections
{
    /// <summary>Whether the collection's key or one of its pages lies in a bucket that the copy does not hold.</summary>
    public static bool IsTorn(SegmentReplica segment, ReadOnlySpan<byte> key, in StoredValue value)
    {
        if (segment.Cursor is not { IsNone: false, IsComplete: false } cursor || !CollectionValue.HasPages(value))
        {
            return false;
        }

        var isHeld = cursor.Holds(SegmentTable.BucketOf(key, cursor.BucketCount));
        Span<byte> name = stackalloc byte[sizeof(ulong)];
        foreach (var id in CollectionValue.Read(value.Bytes).PageIds(segment.Table!))
        {
            BinaryPrimitives.WriteUInt64LittleEndian(name, id);
            isHeld &= cursor.Holds(SegmentTable.BucketOf(name, cursor.BucketCount));
        }

        return !isHeld;
    }

    /// <summary>Removes the torn collections, and the pages that no remaining key refers to.</summary>
    public static void Remove(SegmentReplica segment)
    {
        if (segment is not { Table: { } table, Cursor: { IsNone: false, IsComplete: false } })
        {
            return;
        }

        var (torn, pages, used) = (new List<byte[]>(), new List<ulong>(), new HashSet<ulong>());
        table.VisitBucket(0, 1, (key, in value) =>
        {
            if (value.Kind == ValueKind.Page)
            {
                pages.Add(BinaryPrimitives.ReadUInt64LittleEndian(key));
            }
            else if (IsTorn(segment, key, value))
            {
                torn.Add(key.ToArray());
            }
            else if (CollectionValue.HasPages(value))
            {
                used.UnionWith(CollectionValue.Read(value.Bytes).PageIds(table));
            }

            return true;
        });

        // By row: an outdated key may name pages that a rename has passed to another one.
        torn.ForEach(key => table.RemoveRow(key, isPage: false));
        foreach (var id in pages.Where(id => !used.Contains(id)))
        {
            table.WritePage(id, []);
        }
    }
}
