using System.Text.Json;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Store;

/// <summary>The genesis as the node keeps it: the record of a group number that no Raft group has.</summary>
internal static class GenesisStore
{
    /// <summary>Where the genesis is kept. Persisted, never change.</summary>
    public static readonly GroupId Place = new(ushort.MaxValue);

    /// <summary>Encodes a genesis for the store and for the wire.</summary>
    public static byte[] Encode(Genesis genesis) => JsonSerializer.SerializeToUtf8Bytes(genesis, StoreJson.Default.Genesis);

    /// <summary>Reads a genesis; null for anything that is none, or that another version wrote.</summary>
    public static Genesis? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return null;
        }

        try
        {
            var genesis = JsonSerializer.Deserialize(bytes, StoreJson.Default.Genesis);
            return genesis is { FormatVersion: Founding.FormatVersion, Members.IsDefault: false, MetaVoters.IsDefault: false }
                && Slot.IsSegmentCount(genesis.SegmentCount) && genesis.Map.Owners.Length == genesis.SegmentCount ? genesis : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The genesis of an opened store; null where the node belongs to no cluster yet. One that cannot be read must not pass for none: the node would found anew, over its data.</summary>
    /// <exception cref="StartupException">It is damaged, or another version wrote it.</exception>
    public static Genesis? Read(NodeStore store) => RecordOf(store, Place) is { IsEmpty: false } record ? Decode(record.Span) ?? throw OtherVersion("bootstrap") : null;

    /// <summary>A record of the node itself that this version cannot read.</summary>
    /// <param name="what">What it is of: "bootstrap".</param>
    internal static StartupException OtherVersion(string what) =>
        new($"The node's {what} record was written by an unknown version. Start that version, or start this one with an empty folder to join as a new node.");

    /// <summary>What the node keeps for itself under a number that no Raft group has. A damaged one must not pass for none: the node would found anew, or hold what it has given away.</summary>
    /// <exception cref="StartupException">It is damaged.</exception>
    internal static ReadOnlyMemory<byte> RecordOf(NodeStore store, GroupId place)
    {
        var image = store.LoadGroup(place);
        return image.Damages.Count == 0 ? image.Record
            : throw new StartupException($"The node's own records are damaged: {image.Damages[0].Message}. Move the data folder away and restart to join as a new node.");
    }
}
