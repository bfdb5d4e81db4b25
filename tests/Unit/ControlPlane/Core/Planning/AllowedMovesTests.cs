using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Cluster;
using static ShardConsole.Unit.ControlPlane.Core.Planning.ClusterCase;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Shard 1 is to be emptied of segments 0 to 3; 4 is in shard 2, 5 in shard 3.</summary>
public sealed class AllowedMovesTests
{
    private static readonly ShardMap Map = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 1, 1, 1, 1).With(2, 1).With(3, 1).Map();
    private static readonly Dictionary<SegmentId, ShardId> Wanted = new() { [Id(0)] = Shard(2), [Id(1)] = Shard(3), [Id(2)] = Shard(2), [Id(3)] = Shard(3) };

    [Fact]
    public void Without_constraints_all_go_where_they_are_to_go() => Assert.Equal("0>s-02 1>s-03 2>s-02 3>s-03", Of([Shard(2), Shard(3)]));

    [Fact]
    public void What_is_kept_together_goes_to_one_place() =>
        Assert.Equal("0>s-02 1>s-02 2>s-02 3>s-03", Of([Shard(2), Shard(3)], On("pair", ConstraintKind.Together, 0, 1)));

    [Fact]
    public void Who_is_to_be_apart_finds_another_place_where_there_is_one()
    {
        var apart = On("far", ConstraintKind.Apart, 0, 4);
        Assert.Equal("0>s-03 1>s-03 2>s-02 3>s-03", Of([Shard(2), Shard(3)], apart));
        Assert.Matches("^1>s-03 2>s-02 3>s-03; segment 0 .*s-02.*“far”.*segment 4", Of([], apart));
    }

    [Fact]
    public void A_pinned_segment_stays_with_all_that_is_kept_together_with_it() =>
        Assert.Equal("2>s-02 3>s-03; segment 1 is pinned by the constraint “billing”", Of([Shard(2), Shard(3)], On("pair", ConstraintKind.Together, 0, 1), On("billing", ConstraintKind.Pin, 1)));

    [Fact]
    public void An_excluded_node_takes_nothing_on() =>
        Assert.Equal("0>s-03 1>s-03 2>s-03 3>s-03", Of([Shard(2), Shard(3)], new PlanConstraint("repairs", ConstraintKind.Exclude, new HashSet<SegmentId>(), new HashSet<NodeId> { ClusterCase.Node(2) })));

    private static SegmentId Id(int segment) => new((ushort)segment);

    private static PlanConstraint On(string name, ConstraintKind kind, params int[] segments) => new(name, kind, segments.Select(Id).ToHashSet(), new HashSet<NodeId>());

    private static string Of(ShardId[] others, params PlanConstraint[] constraints)
    {
        var (to, why) = AllowedMoves.Of(Map, Wanted, constraints, others);
        return string.Join(' ', to.OrderBy(t => t.Key).Select(t => $"{t.Key}>{t.Value}")) + (why is null ? "" : "; " + why);
    }
}
