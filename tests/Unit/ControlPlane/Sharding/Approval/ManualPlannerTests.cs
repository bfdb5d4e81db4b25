using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>Four shards with two segments each. Node n leads shard n; s-01 is the busiest, and s-03 the emptiest.</summary>
public sealed class ManualPlannerTests
{
    [Theory]
    [InlineData("best", 0, "s-03")]
    [InlineData("best", 3, "s-04")]
    [InlineData("s-02", 0, "s-02")]
    [InlineData("n4", 0, "s-04")]
    public void The_target_is_the_named_one_or_the_emptiest_that_is_safe(string to, int dead, string expected) =>
        Assert.Equal(expected, Run(Facts(dead: dead), to, 0).Result!.Plan!.Moves.Single().To.ToString());

    [Theory]
    [InlineData("s-09", 0, "invalid", "Use a shard (s-01, s-02, s-03, s-04), a node (n1, n2, n3, n4) or \"best\".")]
    [InlineData("", 0, "invalid", "There is no target \"\".")]
    [InlineData("n1", 0, "already-there", "n1 already holds segment 0. Choose another target.")]
    [InlineData("n2", 2, "target-down", "The target n2 is down. Restore it")]
    [InlineData("s-02", 2, "target-down", "s-02 has 0 of 1 replicas up")]
    [InlineData("s-02", 1, "source-down", "Restore the source first.")]
    public void A_wrong_target_is_refused_with_the_remedy(string to, int dead, string code, string text) =>
        AssertRefused(Run(Facts(dead: dead), to, 0), code, text);

    [Theory]
    [InlineData("n2")]
    [InlineData("s-02")]
    public void A_draining_target_is_refused(string to)
    {
        var facts = Facts();
        facts = facts with { Cluster = facts.Cluster with { Draining = [ClusterCase.Node(2)] } };

        AssertRefused(Run(facts, to, 0), "target-draining", "is draining. Cancel the drain");
    }

    [Theory]
    [InlineData("Pin", 0, "pinned")]
    [InlineData("Apart", 2, "constraint")]
    [InlineData("Together", 1, "constraint")]
    [InlineData("Exclude", 0, "constraint")]
    public void Constraints_bind_an_operator_too(string kind, ushort other, string code)
    {
        var facts = Facts();
        var rule = new PlanConstraint(
            "billing", Enum.Parse<ConstraintKind>(kind), new HashSet<SegmentId> { new(0), new(other) },
            new HashSet<NodeId> { ClusterCase.Node(2) });

        AssertRefused(Run(facts with { Input = facts.Input with { Constraints = [rule] } }, "s-02", 0), code, "“billing”");
    }

    [Fact]
    public void A_target_with_fewer_live_copies_is_refused() =>
        AssertRefused(Run(Facts(dead: 4, replication: 3), "s-02", 0), "unsafe", "2 on s-02, against 3 on s-01");

    [Fact]
    public void Memory_that_another_move_will_take_is_not_free()
    {
        var facts = Facts();
        var large = facts.Input with { SegmentBytes = [.. Enumerable.Repeat(400_000_000L, 8)] };
        var busy = large with { UnderWay = [new MoveUnderWay(new SegmentId(7), ClusterCase.Shard(4), ClusterCase.Shard(2))] };

        Assert.Null(Run(facts with { Input = large }, "s-02", 0).Refusal);
        AssertRefused(Run(facts with { Input = busy }, "s-02", 0), "unsafe", "the move needs 400.0 MB");
    }

    [Fact]
    public void A_primary_keeps_its_last_slots_and_the_engine_can_refuse_a_target()
    {
        var facts = Facts();

        AssertRefused(Run(facts with { Input = facts.Input with { LeadersStay = true } }, "n2", 0, 1), "unsafe", "last slots of n1");
        AssertRefused(Run(facts with { EngineRefusal = (_, _) => "It lacks a module." }, "best", 0), "unsafe", "It lacks a module.");
    }

    [Fact]
    public void What_the_target_already_holds_is_left_out_and_named() => Assert.Equal(
        "Moves segment 0 (1.0 MB) to s-02 on n2. The target already holds segment 2.", Run(Facts(), "s-02", 0, 2).Result!.Reason);

    private static void AssertRefused((PlanningResult? Result, Outcome? Refusal) answer, string code, string text)
    {
        Assert.Equal(code, answer.Refusal?.Code);
        Assert.Contains(text, answer.Refusal!.Detail, StringComparison.Ordinal);
    }

    private static (PlanningResult? Result, Outcome? Refusal) Run(ManualFacts facts, string to, params int[] segments) => new ManualPlanner(
        facts, MoveSelection.Of(new MoveRequest { Segments = segments, To = to }, facts.Cluster.Layout), new PlanningOptions()).Run();

    private static ManualFacts Facts(int dead = 0, int replication = 1)
    {
        var use = new NodeUse(0, 1 << 20, 0, 0);
        var input = new ClusterCase { Nodes = 4, Shards = 4, Replication = replication, Dead = [dead], Use = _ => use }
            .With(1, 40, 70).With(2, 30, 20).With(3, 5, 6).With(4, 10, 12).Plan();
        var nodes = input.Scores.Members.Select(member => new FleetNode(
            member.Member, member.Alive ? NodeHealth.Alive : NodeHealth.Dead, use, 0, "", [], new Dictionary<NodeId, int>(), null));
        return new ManualFacts(FleetState.Unknown with { Map = input.Scores.Map, Nodes = [.. nodes] }, input, ClusterTerms.OwnNodes);
    }
}
