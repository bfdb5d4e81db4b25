using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Goals;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Segments that somebody wants in one shard.</summary>
public sealed class GatheringTests
{
    // Segment 0 is in shard 1, segments 1 and 2 in shard 2, segment 3 in shard 3.
    private readonly PlanningInput input = new ClusterCase { Nodes = 3, Shards = 3, Bytes = [10, 20, 30, 5] }.With(1, 30).With(2, 20, 20).With(3, 80).Plan();

    [Fact]
    public void They_go_where_least_is_copied()
    {
        var found = Find(0, 1, 2);

        Assert.Equal(("", ClusterCase.Shard(2)), (found.Why, found.To));
        Assert.Equal([(new SegmentId(0), ClusterCase.Shard(1))], found.Moves);
    }

    [Fact]
    public void They_go_where_all_of_them_fit()
    {
        // Shard 3 has room for none; in shard 1 everything is at 70.
        var found = Gather(input with { Constraints = [new PlanConstraint("stay", ConstraintKind.Pin, new HashSet<SegmentId> { new(0) }, new HashSet<NodeId>())] }, Ids(0, 1, 2));

        Assert.Equal(ClusterCase.Shard(1), found.To);
        Assert.Equal([1, 2], found.Moves.Select(m => (int)m.Segment.Value));
    }

    [Fact]
    public void Where_no_shard_takes_them_each_says_why()
    {
        var found = Find(0, 1, 3);

        Assert.Empty(found.Moves);
        Assert.Matches("^s-02: .* 150 millicores .*threshold 100.*; s-01: .*; s-03: ", found.Why);
    }

    [Fact]
    public void What_a_constraint_keeps_together_comes_along()
    {
        var kept = input with { Constraints = [new PlanConstraint("pair", ConstraintKind.Together, new HashSet<SegmentId> { new(1), new(2) }, new HashSet<NodeId>())] };

        var found = Gather(kept with { SegmentBytes = [100, .. kept.SegmentBytes.Skip(1)] }, Ids(0, 2));

        Assert.Equal(ClusterCase.Shard(1), found.To);
        Assert.Equal([1, 2], found.Moves.Select(m => (int)m.Segment.Value));
    }

    [Fact]
    public void Who_is_in_one_shard_stays_there() => Assert.Empty(Find(1, 2).Moves);

    private static IEnumerable<SegmentId> Ids(params int[] segments) => segments.Select(s => new SegmentId((ushort)s));

    private Gathered Find(params int[] segments) => Gather(input, Ids(segments));

    private static Gathered Gather(PlanningInput input, IEnumerable<SegmentId> segments)
    {
        var search = new LocalSearch(Evaluation.Of(input), new PlanningOptions());
        var refusals = CoAccessGoal.Gather(search, [.. segments.Select(s => (int)s.Value)]);
        var moves = search.Current.Changes.OrderBy(m => m.Item).ToList();
        return new Gathered(
            [.. moves.Select(m => (new SegmentId((ushort)m.Item), ClusterCase.Shard(m.From + 1)))],
            ClusterCase.Shard(moves.FirstOrDefault().To + 1), string.Join("; ", refusals));
    }

    private sealed record Gathered(IReadOnlyList<(SegmentId Segment, ShardId From)> Moves, ShardId To, string Why);
}
