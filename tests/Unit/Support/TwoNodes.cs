using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.Support;

/// <summary>Two nodes, two shards and 64 segments. Node 1 leads the even segments, and node 2 the odd ones.</summary>
internal abstract class TwoNodes
{
    public const string Cluster = "c-1";
    public static readonly NodeId N1 = new(0x11);
    public static readonly NodeId N2 = new(0x12);
    public static readonly ShardId S1 = new(1);
    public static readonly ShardId S2 = new(2);

    public static readonly ShardMap Map = new()
    {
        Epoch = 1,
        Owners = [.. Enumerable.Range(0, 64).Select(i => i % 2 == 0 ? S1 : S2)],
        Shards = [new ShardInfo(S1, [N1, N2], N1), new ShardInfo(S2, [N1, N2], N2)],
    };

    public static readonly ImmutableArray<Member> Members = [Member(N1, "n1", 7301), Member(N2, "n2", 7302)];

    public static ClusterState ClusterState(ulong epoch = 1, NodeId? leader = null) =>
        new(Cluster, Map with { Epoch = epoch }, 1, Members, MigrationLimits.Default, false, "", leader ?? N1);

    private static Member Member(NodeId id, string name, int adminPort) =>
        new(id, name, "", new NodeCapacity(500, 1 << 30, 0, 0),
            new NodeAddresses("127.0.0.1", adminPort - 300, adminPort - 200, adminPort - 100, adminPort));
}
