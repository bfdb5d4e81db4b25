using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Sharding.Members;

public sealed class MembershipPlannerTests
{
    private static readonly ShardId Third = ClusterCase.Shard(3);

    [Fact]
    public void A_new_primary_is_filled_by_load_not_by_slot_count()
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 30, 30, 30, 30).With(2, 15, 15, 15, 15);

        var moves = Fill(cluster).Moves;

        Assert.Equal([(ClusterCase.Shard(1), Third), (ClusterCase.Shard(1), Third)], moves.Select(m => (m.From, m.To)));
    }

    [Fact]
    public void A_fill_takes_cold_segments_in_runs()
    {
        var random = new Random(1);
        double[] Cold() => [.. Enumerable.Range(0, 512).Select(_ => 0.05 + (0.1 * random.NextDouble()))];
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, Cold()).With(2, Cold());

        var moves = Fill(cluster).Moves;

        Assert.InRange(moves.Count, 320, 360);
        Assert.InRange(Ranges(cluster, moves), 3, 4);
    }

    [Theory]
    [InlineData(1_000_000, new[] { 1, 1, 2, 2 })]
    [InlineData(300_000_000, new[] { 1, 2, 1, 2 })]
    public void The_sources_of_a_large_scale_out_take_turns(long segmentBytes, int[] sources)
    {
        double[] loads = [20, 20, 20, 20, 20, 20];
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, loads).With(2, loads).With(1, 0, 0).With(2, 0, 0);
        var input = cluster.Plan() with
        {
            LeadersStay = true,
            Scores = Scorer.Run(
                cluster.Input() with { Members = [.. cluster.Input().Members.Select(WithMuchMemory)] },
                new ScoringOptions { ThresholdMillicores = 100 }),
            SegmentBytes = [.. Enumerable.Range(0, 16).Select(segment => segment < 12 ? segmentBytes : 0)],
        };

        var moves = MembershipPlanner.Resize(StateOf(cluster), input, new PlanningOptions(), [ClusterCase.Node(3)]).Moves;

        Assert.Equal(sources, moves.Where(move => move.Segment.Value < 12).Select(move => (int)move.From.Value));

        static MemberLoad WithMuchMemory(MemberLoad node) =>
            node with { Member = node.Member with { Capacity = node.Member.Capacity with { MemoryBytes = 1L << 34 } } };
    }

    [Fact]
    public void A_drain_spreads_the_load_in_few_ranges()
    {
        double[] Cold(double each, int count = 256) => [.. Enumerable.Repeat(each, count)];
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, Cold(0.1, 512)).With(2, Cold(0.1)).With(3, Cold(0.2));

        var moves = Drain(cluster).Moves;

        Assert.Equal(256, moves.Count);
        Assert.InRange(moves.Count(m => m.To == ClusterCase.Shard(2)), 170, 230);
        Assert.InRange(Ranges(cluster, moves), 3, 12);
    }

    [Theory]
    [InlineData(0, new[] { 2, 2, 2, 2 })]
    [InlineData(910_000_000, new[] { 1, 1, 2, 2 })]
    public void A_drained_primarys_load_goes_to_the_idle_one_as_far_as_its_memory_reaches(long used, int[] targets)
    {
        // Small moves may fill 1 GiB up to 912.7 MB, and each segment holds 1 MB.
        var cluster = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 200, Use = n => new NodeUse(0, n == 2 ? used : 0, 0, 0) };

        var moves = Drain(cluster.With(1, 60, 60).With(2, 1, 1).With(3, 20, 20, 15, 10)).Moves;

        Assert.Equal(targets, moves.Select(m => (int)m.To.Value));
    }

    [Fact]
    public void A_drain_keeps_constraints_and_names_the_segment_that_stays()
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 1).With(2, 1).With(3, 10, 10, 10, 10).With(1, 0).With(2, 0);
        PlanConstraint On(string name, ConstraintKind kind, params ushort[] segments) =>
            new(name, kind, segments.Select(s => new SegmentId(s)).ToHashSet(), new HashSet<NodeId>());

        var result = Drain(
            cluster, On("pair", ConstraintKind.Together, 2, 3), On("far", ConstraintKind.Apart, 0, 2),
            On("billing", ConstraintKind.Pin, 5));

        Assert.Equal([(2, 2), (3, 2), (4, 1)], result.Moves.Select(m => ((int)m.Segment.Value, (int)m.To.Value)).Order());
        Assert.Equal("segment 5 stays: pinned by the constraint “billing”", result.Refusal);
    }

    [Fact]
    public void A_plan_for_a_primarys_last_slots_is_refused_unless_it_is_being_emptied()
    {
        var state = StateOf(new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 1, 1).With(2, 1).With(3, 1));
        var plan = new Plan(
            "load", ClusterCase.Now, 1, "", [new Move(1, new SegmentId(3), Third, ClusterCase.Shard(1), 0, 0, "")], new([], [], 0, []));

        Assert.Contains("last slots of n3", Assert.Single(PlanSlots.LastSlots(plan, state)), StringComparison.Ordinal);
        Assert.Empty(PlanSlots.LastSlots(plan, state with { Retiring = [Third] }));
        Assert.Null(PlanSlots.WhyChanged(plan, PlanSlots.Of(plan, state), 1, state));
        Assert.Contains("instead of 5", PlanSlots.WhyChanged(plan, [SlotSet.Parse("5")], 1, state), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Fills_and_drains_keep_co_accessed_segments_together(bool drains, bool hasPrimaries)
    {
        var random = new Random(3);
        double[] Loads(int count) => [.. Enumerable.Range(0, count).Select(_ => 2 * random.NextDouble())];
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(drains ? 3 : 1, Loads(32)).With(1, Loads(16)).With(2, Loads(16));
        var state = drains ? StateOf(cluster) with { Retiring = [Third], Draining = [ClusterCase.Node(3)] } : StateOf(cluster);
        var input = cluster.Plan() with
        {
            LeadersStay = hasPrimaries,
            Links = [.. Enumerable.Range(0, 16).Select(s => new SegmentLink(new((ushort)s), new((ushort)(s + 16)), 5))],
        };

        var moves = MembershipPlanner.Run(state, input, new PlanningOptions(), ClusterCase.Node(3)).Moves;

        var pairs = moves.Where(move => move.Segment.Value < 32).GroupBy(move => (move.Segment.Value % 16, move.To)).ToList();
        Assert.All(pairs, pair => Assert.Equal(2, pair.Count()));
        Assert.InRange(pairs.Count, drains ? 16 : 2, drains ? 16 : 12);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_fill_beside_a_few_hot_segments_gets_its_share_of_the_data_too(int seed)
    {
        var random = new Random(seed);
        double[] Loads(int hot) => [.. Enumerable.Range(0, 128).Select(i => (i < hot ? 10 : 0.04) * (0.5 + random.NextDouble()))];
        double[] first = Loads(random.Next(3, 8)), second = Loads(random.Next(3)), all = [.. first, .. second];

        var moves = Fill(new ClusterCase { Nodes = 3, Shards = 3 }.With(1, first).With(2, second)).Moves;

        Assert.InRange(moves.Count / 256.0, 0.29, 0.4);
        Assert.InRange(moves.Sum(move => all[move.Segment.Value]) / all.Sum(), 0.2, 0.5);
    }

    [Theory]
    [InlineData(181, 0)]
    [InlineData(177, 2)]
    public void A_drain_gives_a_fragmented_primary_only_what_its_container_has_room_for(int residentMegabytes, int segments)
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 1).With(2, 50).With(3, 5, 5, 5, 5, 5, 5);
        var members = cluster.Input().Members.ToArray();
        members[0] = members[0] with { Resident = new(residentMegabytes * 1_000_000, 200_000_000) };
        var board = Scorer.Run(cluster.Input() with { Members = members }, new ScoringOptions { ThresholdMillicores = 100 });

        var moves = MembershipPlanner.Run(
            StateOf(cluster) with { Retiring = [Third], Draining = [ClusterCase.Node(3)] },
            cluster.Plan() with { LeadersStay = true, Scores = board }, new PlanningOptions(), ClusterCase.Node(3)).Moves;

        Assert.Equal((6, segments), (moves.Count, moves.Count(move => move.To == ClusterCase.Shard(1))));
    }

    private static MembershipMoves Fill(ClusterCase cluster) =>
        MembershipPlanner.Run(StateOf(cluster), cluster.Plan() with { LeadersStay = true }, new PlanningOptions(), ClusterCase.Node(3));

    private static MembershipMoves Drain(ClusterCase cluster, params PlanConstraint[] constraints) => MembershipPlanner.Run(
        StateOf(cluster) with { Retiring = [Third], Draining = [ClusterCase.Node(3)] },
        cluster.Plan() with { LeadersStay = true, Constraints = constraints }, new PlanningOptions(), ClusterCase.Node(3));

    private static int Ranges(ClusterCase cluster, IReadOnlyList<RingMove> moves)
    {
        var owners = moves.Aggregate(cluster.Map(), (map, move) => map.Apply(new SegmentMoved(move.Segment, move.To, ""))).Owners;
        return 1 + owners.Zip(owners.Skip(1)).Count(pair => pair.First != pair.Second);
    }

    private static FleetState StateOf(ClusterCase cluster) => FleetState.Unknown with
    {
        Map = cluster.Map(),
        OwnLayout = SlotLayout.Even(cluster.SegmentCount),
        Nodes =
        [
            .. cluster.Input().Members.Select(m =>
                new FleetNode(m.Member, NodeHealth.Alive, new NodeUse(0, 0, 0, 0), 0, "", [], new Dictionary<NodeId, int>(), null)),
        ],
    };
}
