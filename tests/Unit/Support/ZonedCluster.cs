using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.Support;

/// <summary>Members and a map of 64 segments. Node i is "n{i}" with id i, and the first nodes lead the shards in turn.</summary>
internal static class ZonedCluster
{
    public static NodeId N(int number) => new((ulong)number);

    public static ShardId S(int number) => new((ushort)number);

    public static (ImmutableArray<Member> Members, ShardMap Map) Of(string[] zones, int founders, int shards, int replicas = 3)
    {
        var members = zones.Select((zone, i) =>
            new Member(N(i + 1), $"n{i + 1}", zone, new NodeCapacity(500, 1 << 30, 0, 0), new NodeAddresses("127.0.0.1", 1, 2, 3, 4)));
        var map = new ShardMap
        {
            Epoch = 1,
            Owners = [.. Enumerable.Range(0, 64).Select(i => S((i % shards) + 1))],
            Shards = [.. Enumerable.Range(0, shards).Select(i => new ShardInfo(
                S(i + 1), [.. Enumerable.Range(0, replicas).Select(r => N(((i + r) % founders) + 1)).Order()], N((i % founders) + 1)))],
        };
        return ([.. members], map);
    }
}
