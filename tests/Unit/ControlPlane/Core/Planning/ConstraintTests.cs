using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>What operators forbid: every plan keeps it and names it.</summary>
public sealed class ConstraintTests
{
    private static readonly PlanningOptions Options = new();

    [Fact]
    public void A_pinned_segment_stays_and_its_refusal_names_the_constraint()
    {
        var input = new ClusterCase().With(1, 60, 50, 20).With(2, 10).Plan();

        var result = Run(input with { Constraints = [Pin("billing", 0)] });

        Assert.Equal(new SegmentId(1), Assert.Single(result.Plan!.Moves).Segment);
        Assert.Contains(result.Refusals, r => r.Segment == new SegmentId(0) && r.Reason == "pinned by the constraint “billing”");
    }

    [Fact]
    public void Where_everything_is_pinned_the_refusals_name_the_constraint()
    {
        var result = Run(new ClusterCase().With(1, 60, 60).With(2, 10).Plan() with { Constraints = [Pin("audit week", 0, 1)] });

        Assert.Null(result.Plan);
        Assert.Equal(["pinned by the constraint “audit week”"], result.Refusals.Select(r => r.Reason).Distinct());
    }

    [Fact]
    public void An_excluded_node_takes_nothing_on()
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 60, 60).With(2, 5).With(3, 20).Plan();
        Assert.Equal(ClusterCase.Shard(2), Assert.Single(Run(input).Plan!.Moves).To);

        var result = Run(input with { Constraints = [Exclude("repairs", 2)] });
        Assert.Equal(ClusterCase.Shard(3), Assert.Single(result.Plan!.Moves).To);

        var none = Run(input with { Constraints = [Exclude("repairs", 2, 3)] });
        Assert.Contains(none.Refusals, r => r.Reason.Names("s-02", "n2", "repairs"));
    }

    [Fact]
    public void An_excluded_node_is_handed_no_leadership()
    {
        var input = new ClusterCase { Nodes = 2, Shards = 4, Replication = 2, CpuMillicores = 200, Threshold = 1000, FollowerRatio = 0.1 }.With(1, 90).With(3, 80).With(2, 5).With(4, 5).Plan();
        Assert.NotEmpty(Run(input).Plan!.Transfers);

        var result = Run(input with { Constraints = [Exclude("repairs", 2)] });

        Assert.Empty(result.Plan?.Transfers ?? []);
        Assert.All(result.TransferRefusals, r => Assert.True(r.Reason.Names("n2", "repairs")));
        Assert.NotEmpty(result.TransferRefusals);
    }

    [Fact]
    public void Segments_that_are_to_be_apart_do_not_meet()
    {
        // Segment 3 makes shard 2 the emptiest, yet 0 and 1 may not go there beside it.
        var input = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 55, 55).With(3, 20).With(2, 5).Plan();
        Assert.Equal(ClusterCase.Shard(2), Assert.Single(Run(input).Plan!.Moves).To);

        var result = Run(input with { Constraints = [Apart("hot pair", 0, 1, 3)] });
        Assert.Equal(ClusterCase.Shard(3), Assert.Single(result.Plan!.Moves).To);
    }

    [Fact]
    public void What_keeps_a_segment_apart_is_told()
    {
        var result = Run(new ClusterCase().With(1, 55, 55).With(2, 5).Plan() with { Constraints = [Apart("hot pair", 0, 2), Apart("other pair", 1, 2)] });

        Assert.Null(result.Plan);
        Assert.Contains(result.Refusals, r => r.Reason.Names("hot pair", "segment 2"));
    }

    [Fact]
    public void A_plan_that_is_forbidden_afterwards_does_not_hold()
    {
        var cluster = new ClusterCase().With(1, 60, 60).With(2, 10);
        var input = cluster.Plan();
        var plan = Run(input).Plan!;
        var moved = plan.Moves.Single().Segment.Value;
        IReadOnlyList<string> Failures(params PlanConstraint[] constraints) => PlanPreconditionCheck.Failures(
            plan, cluster.Map(), new HashSet<NodeId> { ClusterCase.Node(1), ClusterCase.Node(2) }, input.ShardPeaks(), [], null, constraints);

        Assert.Empty(Failures(Pin("other", 2), Exclude("source", 1)));
        Assert.Equal([$"segment {moved} is pinned by the constraint “billing”"], Failures(Pin("billing", moved)));
        Assert.Single(Failures(Exclude("repairs", 2)), f => f.EndsWith("“repairs”", StringComparison.Ordinal));
        Assert.Matches($"^segment {moved} .*s-02.*“pair”.*segment 2", Assert.Single(Failures(Apart("pair", moved, 2))));
        Assert.Matches($"^segment {moved} .*s-01.*“basket”.*segment {1 - moved}", Assert.Single(Failures(Together("basket", 0, 1, 2))));
    }

    [Fact]
    public void What_is_kept_together_leaves_as_one()
    {
        // Segment 1 alone would be enough, and 0 with it is more than segment 2 would be.
        var input = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 10, 45, 60).With(2, 20).With(3, 60).Plan();
        var free = Run(input with { Constraints = [Pin("hot", 2)] });
        Assert.Equal([new SegmentId(1)], free.Plan!.Moves.Select(m => m.Segment));

        var result = Run(input with { Constraints = [Pin("hot", 2), Together("basket", 0, 1, 4)] });

        Assert.Equal([(new SegmentId(0), ClusterCase.Shard(2)), (new SegmentId(1), ClusterCase.Shard(2))], result.Plan!.Moves.Select(m => (m.Segment, m.To)));
        Assert.Single(result.Plan.Moves.Select(m => (m.StartAt, m.Clump)).Distinct());
        Assert.NotNull(result.Plan.Moves[0].Clump);
        Assert.Matches("“basket”", result.Plan.Moves[0].Reason);
    }

    [Fact]
    public void Where_no_shard_takes_all_that_is_kept_together_none_of_it_goes_and_each_says_why()
    {
        var input = new ClusterCase().With(1, 60, 60).With(2, 10).Plan();
        Assert.NotNull(Run(input).Plan);

        var result = Run(input with { Constraints = [Together("basket", 0, 1)] });

        Assert.Null(result.Plan);
        Assert.Contains(result.Refusals, r => r.Segment == new SegmentId(0) && r.Reason.Names("basket", "segment 1", "too hot"));
        Assert.Contains(result.Refusals, r => r.Segment == new SegmentId(1) && r.Reason.StartsWith("the constraint “basket” keeps it together with segment 0: ", StringComparison.Ordinal));
    }

    [Fact]
    public void A_pin_holds_for_all_that_is_kept_together_with_its_segment()
    {
        var result = Run(new ClusterCase().With(1, 40, 30, 35).With(2, 10).Plan() with { Constraints = [Pin("billing", 0), Together("basket", 0, 1)] });

        Assert.Equal([new SegmentId(2)], result.Plan!.Moves.Select(m => m.Segment));
        Assert.Contains(result.Refusals, r => r.Segment == new SegmentId(1) && r.Reason == "the constraint “basket” keeps it together with segment 0: pinned by the constraint “billing”");
    }

    [Fact]
    public void Bundles_are_what_is_in_one_shard_and_those_that_overlap_are_one()
    {
        var places = new Dictionary<int, int> { [0] = 1, [1] = 1, [2] = 1, [3] = 2, [4] = 2, [5] = 3 };
        var found = Bundles.Of([Together("a", 0, 1, 3, 4, 5, 63), Together("b", 1, 2), Apart("c", 3, 5)], s => places.TryGetValue(s.Value, out var at) ? ClusterCase.Shard(at) : null);

        Assert.Equal(["a: 3 4", "a: 0 1 2"], found.Select(b => $"{b.Constraint}: {string.Join(' ', b.Segments)}"));
    }

    private static PlanningResult Run(PlanningInput input)
    {
        var result = Worded.Run(input, Options);
        Assert.Equal([], PlanVerifier.Violations(input, result, Options));
        return result;
    }

    private static PlanConstraint Pin(string name, params int[] segments) => new(name, ConstraintKind.Pin, Ids(segments), new HashSet<NodeId>());

    private static PlanConstraint Apart(string name, params int[] segments) => new(name, ConstraintKind.Apart, Ids(segments), new HashSet<NodeId>());

    private static PlanConstraint Together(string name, params int[] segments) => new(name, ConstraintKind.Together, Ids(segments), new HashSet<NodeId>());

    private static PlanConstraint Exclude(string name, params int[] nodes) => new(name, ConstraintKind.Exclude, new HashSet<SegmentId>(), nodes.Select(ClusterCase.Node).ToHashSet());

    private static HashSet<SegmentId> Ids(int[] segments) => [.. segments.Select(s => new SegmentId((ushort)s))];
}
