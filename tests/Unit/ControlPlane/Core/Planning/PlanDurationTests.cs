using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Shard n is led by node n. Limits: 4 places, 10 bytes a second a node, 20 in all; 3 s beside the copying.</summary>
public sealed class PlanDurationTests
{
    private static readonly MigrationLimits Limits = MigrationLimits.Default with { MaxConcurrentMoves = 4, NodeBytesPerSecond = 10, ClusterBytesPerSecond = 20 };
    private static readonly ShardMap Map = new()
    {
        Shards = [.. Enumerable.Range(1, 8).Select(n => new ShardInfo(new ShardId((ushort)n), [new NodeId((ulong)n)], new NodeId((ulong)n)))],
    };

    private static readonly PlanningOptions Options = new() { SecondsPerMove = 3, CopyBytesPerSecond = 50 };

    [Fact]
    public void Nothing_copied_takes_no_time() => Assert.Equal(0, Seconds(Limits));

    [Fact]
    public void The_clusters_rate_decides_where_many_nodes_copy()
    {
        (int, int, long)[] moves = [(1, 2, 100), (3, 4, 100), (5, 6, 100), (7, 8, 100)];
        Assert.Equal(20 + 3, Seconds(Limits, moves));
        Assert.Equal(40 + 3, Seconds(Limits with { ClusterBytesPerSecond = 10 }, moves));
        Assert.Equal(10 + 3, Seconds(Limits with { ClusterBytesPerSecond = 1000 }, moves));
    }

    [Theory]
    [InlineData(1, 2, 1, 3)]
    [InlineData(1, 3, 2, 3)]
    public void The_nodes_rate_decides_where_one_node_sends_or_receives_it_all(int from, int to, int otherFrom, int otherTo)
    {
        (int, int, long)[] moves = [(from, to, 100), (otherFrom, otherTo, 100)];
        Assert.Equal(20 + 3, Seconds(Limits, moves));
        Assert.Equal(40 + 3, Seconds(Limits with { NodeBytesPerSecond = 5 }, moves));
    }

    [Fact]
    public void Fewer_moves_at_once_take_longer()
    {
        (int, int, long)[] moves = [(1, 2, 100), (3, 4, 100), (5, 6, 100), (7, 8, 100)];
        Assert.Equal(40 + (4 * 3), Seconds(Limits with { MaxConcurrentMoves = 1 }, moves));
        Assert.Equal(20 + (2 * 3), Seconds(Limits with { MaxConcurrentMoves = 3 }, moves));
    }

    [Fact]
    public void Segments_between_the_same_two_shards_go_together() =>
        Assert.Equal(20 + 3, Seconds(Limits with { MaxConcurrentMoves = 1 }, (1, 2, 100), (1, 2, 60), (1, 2, 40)));

    [Fact]
    public void Limits_of_moves_hold_up_no_new_replica()
    {
        ReplicaReplacement Of(int number, ulong to, long bytes) =>
            new(number, new ShardId((ushort)number), new NodeId(9), new NodeId(to), false, bytes, ReplacementCause.Dead, "it is dead");
        var plan = new Plan("membership", default, 1, "n9 is dead", [], new PlanPreconditions([], [], 1, []), Replacements: [Of(1, 1, 200), Of(2, 1, 300), Of(3, 2, 400)]);

        Assert.Equal(10, PlanDuration.Seconds(plan, Map, Limits, Options));
        Assert.Equal(10, PlanDuration.Seconds(plan, Map, Limits with { ClusterBytesPerSecond = 1, NodeBytesPerSecond = 1 }, Options));
    }

    private static double Seconds(MigrationLimits limits, params (int From, int To, long Bytes)[] moves) => PlanDuration.Seconds(
        new Plan(
            "load", default, 1, "too much load", [.. moves.Select((m, i) => new Move(i + 1, new SegmentId((ushort)i), new ShardId((ushort)m.From), new ShardId((ushort)m.To), 1, m.Bytes, "because"))],
            new PlanPreconditions([], [], 1, [])),
        Map, limits, Options);
}
