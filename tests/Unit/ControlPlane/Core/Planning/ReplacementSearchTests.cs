using System.Text.Json;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Replacement;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using static ShardConsole.Unit.Support.ZonedCluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Who takes over the replicas of a node that is dead or is to be empty.</summary>
public sealed class ReplacementSearchTests
{
    [Fact]
    public void A_zone_without_a_replica_goes_first_then_who_holds_the_fewest()
    {
        // Three shards on n1, n2, n3 in the zones a, b, c; n4 in b, n5 and n6 in c, of whom n6 gets the second shard.
        var result = Run(["a", "b", "c", "b", "c", "c"], leaving: 3, ReplacementCause.Drain);

        Assert.Equal([(1, N(5)), (2, N(6)), (3, N(5))], result.Replacements.Select(r => (r.Number, r.To)));
        Assert.All(result.Replacements, r => Assert.Equal((N(3), ReplacementCause.Drain), (r.From, r.Cause)));
        Assert.Matches("^n3 .*s-01 .*n5 .*0 replicas.*zone c", result.Replacements[0].Reason);
        Assert.Contains(result.Refusals, r => (r.Shard, r.To) == (S(1), N(4)) && r.Reason.Names("zone b", "fewer zones"));
        Assert.Contains(result.Refusals, r => (r.Shard, r.To) == (S(2), N(5)) && r.Reason.Names("n6", "1 vs 0"));
    }

    [Fact]
    public void The_replica_of_the_preferred_leader_brings_a_leader_and_that_of_a_follower_does_not() =>
        Assert.Equal([(S(1), false), (S(2), false), (S(3), true)], Run(["", "", "", ""], leaving: 3, ReplacementCause.Drain).Replacements.Select(r => (r.Shard, r.TakesLead)));

    [Fact]
    public void Fewer_zones_are_refused_when_a_node_is_emptied_and_taken_when_it_is_dead()
    {
        string[] zones = ["a", "b", "c", "b"];

        Assert.Empty(Run(zones, leaving: 3, ReplacementCause.Drain).Replacements);
        var dead = Run(zones, leaving: 3, ReplacementCause.Dead, dead: [3]);
        Assert.All(dead.Replacements, r => Assert.Equal(N(4), r.To));
        Assert.Matches("^n3 .*s-01 .*2 of 3 .*n4 .*shares zone b", dead.Replacements[0].Reason);
    }

    [Fact]
    public void Nobody_is_pushed_over_the_comfort_zone_to_empty_a_node_and_a_dead_one_s_copy_weighs_more()
    {
        // n1 leads s-01 of 60 % of a node; n2 and n3 are too full for it, n3 the less; the comfort zone is 70 %.
        var board = new ClusterCase { Nodes = 3, Shards = 3, CpuMillicores = 100 }.With(1, 60).With(2, 50).With(3, 30).Board();

        var drained = Loaded(board, ReplacementCause.Drain, []);
        Assert.Empty(drained.Replacements);
        Assert.Equal(["n2 would reach 110 % (comfort zone 70 %)", "n3 would reach 90 % (comfort zone 70 %)"], drained.Refusals.Select(r => r.Reason));

        // Two replicas live: the third is dead and led.
        var two = board with { Map = board.Map with { Shards = [.. board.Map.Shards.Select(s => s.Id == S(1) ? s with { Replicas = [N(1), N(7), N(8)] } : s)] } };
        var dead = Assert.Single(Loaded(two, ReplacementCause.Dead, [1]).Replacements);
        Assert.Equal((N(3), true), (dead.To, dead.TakesLead));
        Assert.Contains("90 % of its CPU (comfort zone 70 %)", dead.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void What_the_nodes_would_carry_is_told_with_everything_that_was_chosen()
    {
        var board = new ClusterCase { Nodes = 3, Shards = 2, CpuMillicores = 100 }.With(1, 20).With(2, 10).Board();

        var result = Loaded(board, ReplacementCause.Drain, []);

        Assert.Equal(N(3), Assert.Single(result.Replacements).To);
        Assert.Equal([(0.2, 0.0), (0.1, 0.1), (0.0, 0.2)], result.Nodes.Select(n => (Math.Round(n.Before, 3), Math.Round(n.After, 3))));
    }

    [Theory]
    [InlineData(ReplacementCause.Dead)]
    [InlineData(ReplacementCause.Drain)]
    public void A_node_gets_no_more_replicas_than_its_memory_holds(ReplacementCause cause)
    {
        // Of 1 GiB with a comfort zone of 70 %, n4 has 400 MB left: one replica of 300 MB.
        var board = new ClusterCase { Nodes = 4, Shards = 3, Use = n => new NodeUse(0, n == 4 ? 351_000_000 : 0, 0, 0) }.With(1, 5).With(2, 5).With(3, 5).Board();
        var input = Input(["", "", "", ""], 3, cause, []) with { Scores = board, BytesOf = _ => 300_000_000 };

        var result = ReplacementSearch.Run(input);

        Assert.Equal((S(1), N(4)), (Assert.Single(result.Replacements).Shard, result.Replacements[0].To));
        Assert.Matches("n4 .*100.6 MB.*planned replicas.*s-02 .*300.0 MB", result.Refusals.First(r => r.Shard == S(2)).Reason);

        // What a change under way brings is there as good as already.
        Assert.Empty(ReplacementSearch.Run(input with { Changing = new Dictionary<ShardId, IReadOnlyList<NodeId>> { [S(2)] = [N(1), N(2), N(4)] } }).Replacements);
    }

    [Fact]
    public void Without_a_living_majority_nothing_can_be_decided()
    {
        var result = Run(["", "", "", "", ""], leaving: 3, ReplacementCause.Dead, dead: [2, 3]);

        Assert.Empty(result.Replacements);
        Assert.All(result.Refusals, r => Assert.Equal(((NodeId?)null, "no quorum: 1 of 3 replicas up"), (r.To, r.Reason)));
    }

    [Fact]
    public void Who_is_dead_drained_or_excluded_takes_nothing_and_a_shard_that_changes_is_left_alone()
    {
        var input = Input(["", "", "", "", "", "", ""], 3, ReplacementCause.Drain, [4]) with
        {
            Draining = new HashSet<NodeId> { N(5) },
            Constraints = [new PlanConstraint("repairs", ConstraintKind.Exclude, new HashSet<SegmentId>(), new HashSet<NodeId> { N(6) })],
            Changing = new Dictionary<ShardId, IReadOnlyList<NodeId>> { [S(2)] = [N(1), N(2), N(7)] },
        };

        var result = ReplacementSearch.Run(input);

        Assert.Equal([(S(1), N(7)), (S(3), N(7))], result.Replacements.Select(r => (r.Shard, r.To)));
        Assert.Equal(
            ["n4 is down", "n5 is draining", "n6 is excluded by the constraint “repairs”"], result.Refusals.Where(r => r.Shard == S(1)).Select(r => r.Reason));
        Assert.Contains(result.Refusals, r => r == new ReplacementRefusal(S(2), N(3), null, "a replica change is already in progress"));
        Assert.Contains("holds 1 replica.", result.Replacements[0].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_shards_that_have_the_fewest_living_replicas_come_first()
    {
        var input = Input(["", "", "", "", "", ""], 3, ReplacementCause.Dead, [3, 6]);
        var shards = input.Map.Shards.Select(s => s.Id == S(2) ? s with { Replicas = [N(1), N(2), N(3), N(4), N(6)] } : s.Id == S(1) ? s with { Replicas = [N(1), N(2), N(3), N(4), N(5)] } : s);

        Assert.Equal([S(3), S(2)], ReplacementSearch.Run(input with { Map = input.Map with { Shards = [.. shards] } }).Replacements.Select(r => r.Shard));
    }

    [Fact]
    public void Replacements_are_part_of_the_hash_and_of_what_makes_a_plan_stale()
    {
        var state = Of(["", "", "", ""], founders: 3, shards: 3);
        var plan = PlanOf(state.Map, Run(["", "", "", ""], 3, ReplacementCause.Dead, [3]).Replacements);
        HashSet<NodeId> alive = [N(1), N(2), N(4)];
        IReadOnlyList<string> Failures(ShardMap map, IReadOnlySet<NodeId> living) => PlanPreconditionCheck.Failures(plan, map, living, new Dictionary<ShardId, double>(), []);

        Assert.NotEqual(plan.Hash, new Plan(plan.Kind, plan.MadeAt, plan.Epoch, plan.Reason, [], plan.Preconditions).Hash);
        Assert.Equal((plan.Replacements[1], (ReplicaReplacement?)null, 3), (plan.ReplacementOf(2), plan.ReplacementOf(4), plan.ActionCount));
        Assert.Equal([PlanActions.Replica], PlanActions.Of(plan));
        Assert.Empty(Failures(state.Map, alive));
        Assert.Equal(["node 0000000000000004 is down"], Failures(state.Map, new HashSet<NodeId> { N(1), N(2) }));
        Assert.Equal(3, Failures(state.Map, new HashSet<NodeId> { N(1), N(2), N(3), N(4) }).Count(f => f == "node 0000000000000003 is up again"));
        Assert.Equal(
            ["epoch 2: 0000000000000003 no longer has a replica of s-01", "epoch 2: 0000000000000004 already has a replica of s-01"],
            Failures(state.Map.Apply(new ReplicasChanged(S(1), [N(1), N(2), N(4)], N(1))), alive));
    }

    [Fact]
    public void A_plan_with_replacements_survives_being_kept_as_json()
    {
        var plan = PlanOf(Of(["", "", "", ""], founders: 3, shards: 3).Map, Run(["", "", "", ""], 3, ReplacementCause.Dead, [3]).Replacements);
        var json = new JsonSerializerOptions(JsonSerializerDefaults.Web);

        var again = JsonSerializer.Deserialize<Plan>(JsonSerializer.Serialize(plan, json), json)!;

        Assert.Equal((plan.Hash, plan.Replacements[0]), (again.Hash, again.Replacements[0]));
    }

    private static Plan PlanOf(ShardMap map, IReadOnlyList<ReplicaReplacement> replacements) => new(
        "membership", ClusterCase.Now, map.Epoch, "replace", [], new PlanPreconditions([.. replacements.Select(r => r.Shard)], [N(4)], 1, []), Replacements: [.. replacements]);

    private static ReplacementResult Run(string[] zones, int leaving, ReplacementCause cause, int[]? dead = null) => ReplacementSearch.Run(Input(zones, leaving, cause, dead ?? []));

    // Shards s-01, s-02 and s-03 of three replicas each on n1, n2 and n3, led in turn.
    private static ReplacementInput Input(string[] zones, int leaving, ReplacementCause cause, int[] dead)
    {
        var state = Of(zones, founders: 3, shards: 3);
        return new ReplacementInput(
            state.Map, [.. state.Members.Select(n => new MemberLoad(n, !dead.Contains((int)n.Id.Value), null))], N(leaving), cause, $"n{leaving} {(cause == ReplacementCause.Dead ? "is dead" : "is to be empty")}");
    }

    private static ReplacementResult Loaded(ScoreBoard board, ReplacementCause cause, int[] dead) => ReplacementSearch.Run(new ReplacementInput(
        board.Map, [.. board.Members.Select(m => m with { Alive = !dead.Contains((int)m.Member.Id.Value) }), .. new[] { 7, 8 }.Where(_ => dead.Length > 0).Select(n => new MemberLoad(board.Members[0].Member with { Id = N(n) }, true, null))],
        N(1), cause, "n1 goes") { Scores = board, Draining = new HashSet<NodeId> { N(7), N(8) } });
}
