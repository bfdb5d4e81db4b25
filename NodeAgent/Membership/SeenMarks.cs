using System.Buffers.Binary;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>
/// The highest incarnation seen of each node, which is the evidence against an old copy of its folder. Gossip forgets that with a restart,
/// and a day after a node's death. Safe for concurrent use.
/// </summary>
/// <remarks>Persisted, little-endian: version (4 bytes), node (8) and incarnation (8) for each node, CRC32C of all that (4).</remarks>
internal sealed class SeenMarks
{
    public const string FileName = "node.seen";

    private const uint Version = 1;
    private const int EntryBytes = 16;

    /// <summary>Beyond this number, the nodes that were seen longest ago are dropped.</summary>
    private const int MaxNodes = 4096;

    private readonly Lock gate = new();
    private readonly string path;
    private readonly Dictionary<NodeId, ulong> highest;
    private bool isDirty;

    public SeenMarks(string folder)
    {
        path = Path.Combine(folder, FileName);
        highest = Read(path);
    }

    public void Note(MembershipView view)
    {
        foreach (var (node, member) in view.Members)
        {
            Note(node, member.Incarnation);
        }
    }

    public void Note(NodeId node, ulong incarnation)
    {
        lock (gate)
        {
            if (incarnation <= highest.GetValueOrDefault(node))
            {
                return;
            }

            highest[node] = incarnation;
            isDirty = true;
            if (highest.Count > MaxNodes)
            {
                highest.Remove(highest.MinBy(entry => entry.Value).Key);
            }
        }
    }

    /// <summary>0 if the node was never seen.</summary>
    public ulong Of(NodeId node)
    {
        lock (gate)
        {
            return highest.GetValueOrDefault(node);
        }
    }

    /// <summary>Writes in place, so that a full disk accepts it. It is not synced: a lost update only makes the evidence older.</summary>
    public void Save()
    {
        if (TakeChanged() is not { } record)
        {
            return;
        }

        try
        {
            using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write);
            RandomAccess.Write(file, record, 0);
            RandomAccess.SetLength(file, record.Length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The store reports a failing disk. The next change tries again.
        }
    }

    private byte[]? TakeChanged()
    {
        lock (gate)
        {
            if (!isDirty)
            {
                return null;
            }

            isDirty = false;
            var record = new byte[4 + (EntryBytes * highest.Count) + 4];
            BinaryPrimitives.WriteUInt32LittleEndian(record, Version);
            foreach (var (index, (node, incarnation)) in highest.Index())
            {
                BinaryPrimitives.WriteUInt64LittleEndian(record.AsSpan(4 + (EntryBytes * index)), node.Value);
                BinaryPrimitives.WriteUInt64LittleEndian(record.AsSpan(12 + (EntryBytes * index)), incarnation);
            }

            BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(^4), Crc32C.Of(record.AsSpan(..^4)));
            return record;
        }
    }

    private static Dictionary<NodeId, ulong> Read(string path)
    {
        var found = new Dictionary<NodeId, ulong>();
        byte[] record;
        try
        {
            record = File.ReadAllBytes(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return found;
        }

        if (record.Length % EntryBytes != 8 || BinaryPrimitives.ReadUInt32LittleEndian(record) != Version
            || BinaryPrimitives.ReadUInt32LittleEndian(record.AsSpan(^4)) != Crc32C.Of(record.AsSpan(..^4)))
        {
            return found;
        }

        for (var at = 4; at < record.Length - 4; at += EntryBytes)
        {
            var node = new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(record.AsSpan(at)));
            found[node] = BinaryPrimitives.ReadUInt64LittleEndian(record.AsSpan(at + 8));
        }

        return found;
    }
}
