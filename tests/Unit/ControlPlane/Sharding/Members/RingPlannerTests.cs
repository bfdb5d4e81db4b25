using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Cluster;
using static ShardConsole.Unit.ControlPlane.Sharding.Members.MemberWorld;

namespace ShardConsole.Unit.ControlPlane.Sharding.Members;

/// <summary>Three founders with four shards each over 1024 segments as the ring puts them; n4 has joined with four shards of its own, 13 to 16.</summary>
public sealed class RingPlannerTests
{
    private const int Segments = 1024;
    private static readonly ShardId[] Born = [S(13), S(14), S(15), S(16)];

    [Fact]
    public void The_shards_of_a_newcomer_get_their_share_each_and_nothing_else_moves()
    {
        var state = Joined();

        var moves = RingPlanner.Fill(state, N(4));

        Assert.Equal(Born, RingPlanner.Waiting(state, N(4)));
        Assert.All(moves, m => Assert.Contains(m.To, Born));
        Assert.All(moves, m => Assert.Equal(state.Map.OwnerOf(m.Segment), m.From));
        Assert.Equal(moves.Count, moves.Select(m => m.Segment).Distinct().Count());

        // A fourth of the shards: at most a fourth of the segments and 5 % of them, and each has at least eight tenths of the mean.
        Assert.InRange(moves.Count, 0, (Segments / 4) + (Segments / 20));
        Assert.All(moves.GroupBy(m => m.To), g => Assert.InRange(g.Count(), 0.8 * Segments / 16, Segments / 16));
        Assert.All(After(state, moves).Owners.GroupBy(o => o), g => Assert.InRange(g.Count(), 1, 1.1 * Segments / 16));
    }

    [Fact]
    public void Segments_of_one_pair_stand_together_so_that_they_go_as_one_batch()
    {
        var pairs = RingPlanner.Fill(Joined(), N(4)).Select(m => (m.From, m.To)).ToList();

        Assert.Equal(pairs.Distinct().Count(), 1 + pairs.Zip(pairs.Skip(1)).Count(p => p.First != p.Second));
    }

    [Fact]
    public void What_was_moved_for_its_load_moves_last()
    {
        var state = Joined();
        var wanted = RingPlanner.Fill(state, N(4)).Where(m => m.To == S(13)).ToList();
        var elsewhere = wanted[0].From == S(1) ? S(2) : S(1);
        state = state with { Map = state.Map.Apply(new SegmentMoved(wanted[0].Segment, elsewhere, "hot")) };

        var moves = RingPlanner.Fill(state, N(4)).Where(m => m.To == S(13)).Select(m => m.Segment).ToHashSet();

        // It goes only where the shard would have less than the mean without it.
        Assert.True(moves.Count == Segments / 16 ? wanted.Skip(1).All(m => moves.Contains(m.Segment)) : moves.Contains(wanted[0].Segment));
    }

    [Fact]
    public void A_filling_that_was_interrupted_goes_on_where_it_stood()
    {
        var state = Joined();
        var whole = RingPlanner.Fill(state, N(4));
        var begun = whole.GroupBy(m => m.To).SelectMany(g => g.Take(10 * (g.Key.Value - 12))).ToList();

        var stopped = state with { Map = After(state, begun) };
        var rest = RingPlanner.Fill(stopped, N(4));

        Assert.Equal(whole.Count, begun.Count + rest.Count);
        Assert.Empty(rest.Select(m => m.Segment).Intersect(begun.Select(m => m.Segment)));
        Assert.All(After(stopped, rest).Owners.GroupBy(o => o), g => Assert.InRange(g.Count(), 0.8 * Segments / 16, 1.1 * Segments / 16));
        Assert.Empty(RingPlanner.Fill(state with { Map = After(state, whole) }, N(4)));
    }

    [Fact]
    public void A_member_that_is_emptied_a_founder_and_a_stranger_are_not_filled()
    {
        Assert.Empty(RingPlanner.Fill(Joined() with { Draining = [N(4)] }, N(4)));
        Assert.Empty(RingPlanner.Fill(Joined(), N(1)));
        Assert.Empty(RingPlanner.Fill(Joined(), N(9)));
    }

    [Fact]
    public void Every_segment_of_the_shards_that_go_finds_another_shard_and_none_of_those_has_more_than_a_tenth_above_the_mean()
    {
        var full = Joined();
        full = full with { Map = After(full, RingPlanner.Fill(full, N(4))) };
        Assert.Empty(RingPlanner.Empty(full, N(4)));

        var state = full with { Draining = [N(4)], Retiring = Born };
        var moves = RingPlanner.Empty(state, N(4));

        Assert.Equal(full.Map.Owners.Count(Born.Contains), moves.Count);
        Assert.All(moves, m => Assert.DoesNotContain(m.To, Born));
        var after = After(state, moves);
        Assert.DoesNotContain(after.Owners, Born.Contains);
        Assert.All(after.Owners.GroupBy(o => o), g => Assert.InRange(g.Count(), 1, (1.1 * Segments / 12) + 1));
        Assert.Empty(RingPlanner.Leaving(state with { Map = after }, N(4)));
    }

    [Fact]
    public void A_newcomer_gets_no_more_than_its_memory_holds()
    {
        var moves = Planned(Joined(), N(4), node => node == N(4) ? 10 : double.NaN);

        Assert.Equal(10, moves.Count);
    }

    [Fact]
    public void A_node_without_memory_for_a_segment_gives_way_to_the_next_one()
    {
        // One replica each: n1 has memory for ten segments, n3 for none, n2 for all.
        var state = Of(["", "", "", ""], founders: 4, shards: 8, replicas: 1);
        state = state with { Draining = [N(4)], Retiring = [S(4), S(8)] };
        Dictionary<NodeId, int> Taken(double two) => Planned(state, N(4), node => node == N(1) ? 10 : node == N(2) ? two : 0)
            .GroupBy(m => state.Map.Find(m.To)!.PreferredLeader).ToDictionary(g => g.Key, g => g.Count());

        var some = Taken(double.NaN);
        Assert.Equal((16, false), (some.Values.Sum(), some.ContainsKey(N(3))));
        Assert.InRange(some.GetValueOrDefault(N(1)), 1, 10);

        // What finds no memory anywhere stays.
        Assert.Equal(new Dictionary<NodeId, int> { [N(1)] = 10, [N(2)] = 2 }, Taken(2));
    }

    // Each segment holds one byte.
    private static IReadOnlyList<RingMove> Planned(FleetState state, NodeId node, Func<NodeId, double> freeBytes)
    {
        MemberLoad[] members = [.. state.Nodes.Select(n => new MemberLoad(n.Member, true, null))];
        var board = Scorer.Run(new ScoreInput(default, state.Map, members, new([], []), null, null), new ScoringOptions());
        board = board with { Nodes = [.. board.Nodes.Select(n => n with { MemoryHeadroomBytes = freeBytes(n.Node) })] };
        var input = new PlanningInput(default, board, [.. state.Map.Owners.Select(_ => 1L)]);
        return MembershipPlanner.Run(state, input, new PlanningOptions(), node).Moves;
    }

    private static FleetState Joined()
    {
        var state = Of(["", "", "", ""], founders: 3);
        var map = state.Map with { Owners = PlacementRing.Assign(Segments, state.Map.Shards.Select(s => s.Id)) };
        return state with { Map = map.Apply(new ShardsBorn([.. Born], N(4))) };
    }

    private static ShardMap After(FleetState state, IEnumerable<RingMove> moves) =>
        moves.Aggregate(state.Map, (map, move) => map.Apply(new SegmentMoved(move.Segment, move.To, move.Reason)));
}
