using System.Collections.Immutable;
using System.Text.Json;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Store;

/// <summary>
/// Keeps <see cref="HostedGroups"/> as the record of a group number that no Raft group has. It is written with the first change: a node without it holds what the genesis says.
/// </summary>
internal static class HostedStore
{
    /// <summary>Where it is kept. Persisted, never change.</summary>
    public static readonly GroupId Place = new(ushort.MaxValue - 1);

    private const int Version = 1;

    /// <summary>Encodes the groups.</summary>
    public static byte[] Encode(HostedGroups groups) => JsonSerializer.SerializeToUtf8Bytes(
        new Kept(
            Version,
            [.. groups.Held.Select(g => new Row(g.Key, g.Value.OpenedBy, g.Value.VotesFrom))],
            [.. groups.Deleted.Select(g => new DeletedRow(g.Key, g.Value.OpenedBy, g.Value.Term, g.Value.Vote))]),
        StoreJson.Default.Kept);

    /// <summary>The groups of an opened store; null where they are those of the genesis.</summary>
    /// <exception cref="StartupException">It is damaged, or another version wrote it.</exception>
    public static HostedGroups? Read(NodeStore store) => GenesisStore.RecordOf(store, Place) is { IsEmpty: false } record ? Decode(record.Span) : null;

    /// <summary>What <see cref="Encode"/> wrote.</summary>
    /// <exception cref="StartupException">Another version wrote it.</exception>
    public static HostedGroups Decode(ReadOnlySpan<byte> record)
    {
        if (JsonSerializer.Deserialize(record, StoreJson.Default.Kept) is not { Version: Version } kept)
        {
            throw GenesisStore.OtherVersion("groups");
        }

        IEnumerable<DeletedRow> deleted = kept.Deleted.IsDefault ? [] : kept.Deleted;
        return new HostedGroups(
            kept.Groups.ToImmutableSortedDictionary(g => g.Group, g => new HostedGroup(g.OpenedBy, g.VotesFrom)),
            deleted.ToImmutableSortedDictionary(g => g.Group, g => new DeletedGroup(g.OpenedBy, g.Term, g.Vote)));
    }

    // Fields are only added: one that is missing is 0, a list that is missing is empty.
    internal sealed record Kept(int Version, ImmutableArray<Row> Groups, ImmutableArray<DeletedRow> Deleted);

    internal sealed record Row(GroupId Group, ulong OpenedBy, ulong VotesFrom);

    internal sealed record DeletedRow(GroupId Group, ulong OpenedBy, ulong Term, ulong Vote);
}
