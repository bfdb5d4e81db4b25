using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Incidents;

public sealed class LoadConditionTests
{
    private const string Running = "Plan 7c1e is running to relieve it.";

    private static readonly StoredPlan ForCpu = OrdinaryCache.PlanFor(Reports.N1, PlanState.Running);

    [Fact]
    public void A_node_that_is_short_of_memory_stays_so_while_a_plan_relieves_its_memory()
    {
        var cluster = new ClusterCase { Use = n => new NodeUse(10, n == 1 ? 859L << 20 : 1 << 20, 0, 0) }.With(1, 10).With(2, 10);
        var freed = ForCpu.Findings.Nodes[0] with { MemoryBefore = 0.84, MemoryAfter = 0.6 };

        var found = Assert.Single(Find(cluster, ForCpu));

        Assert.Equal("Node n1 exceeds its memory comfort zone", found.Title);
        Assert.StartsWith("Utilisation is 84 % (limit 70 %).", found.Evidence, StringComparison.Ordinal);
        Assert.Empty(found.Progress);
        Assert.Equal(Running, Assert.Single(Find(cluster, ForCpu with { Findings = ForCpu.Findings with { Nodes = [freed] } })).Progress);
    }

    [Fact]
    public void A_shard_over_its_threshold_stays_so_while_a_plan_is_moving_it()
    {
        var cluster = new ClusterCase { Threshold = 100 }.With(1, 40, 40, 40).With(2, 10);
        var findings = ForCpu.Findings with { Shards = [new ShardFinding(Reports.S1, 120, 80, 100)] };
        var held = ForCpu with { Findings = findings with { Wait = new(PlanWaitKind.RebalancingPaused, "") } };

        Assert.Equal("Shard s-01 exceeds its sharding threshold", Assert.Single(Find(cluster, held)).Title);
        Assert.Empty(Find(cluster, held)[0].Progress);
        Assert.Equal(Running, Assert.Single(Find(cluster, ForCpu with { Findings = findings })).Progress);
    }

    [Fact]
    public void A_waiting_plan_covers_only_the_predicted_overload_that_it_relieves()
    {
        var cluster = new ClusterCase { Threshold = 1e6, Shape = step => step < 12 ? 1 : 10 }.With(1, 100).With(2, 100);

        Assert.Equal(["n1", "n2"], Find(cluster).Select(condition => condition.Subject));
        Assert.Equal(["n2"], Find(cluster, ForCpu with { State = PlanState.Proposed }).Select(condition => condition.Subject));
    }

    [Theory]
    [InlineData(80, 0)]
    [InlineData(130, 1)]
    public void A_hot_key_counts_only_while_its_shard_is_overloaded(double load, int expected) => Assert.Equal(
        expected, Find(new ClusterCase { Threshold = 100 }.With(1, load).With(2, 10)).Count(c => c.Rule == ConditionTable.HotKey));

    [Theory]
    [InlineData(null, false)]
    [InlineData(4e4, true)]
    public void A_growth_is_blamed_only_on_a_part_that_grows(double? rate, bool isNamed)
    {
        MemoryExplanation memory = new(9, null, null, null, [new(MemoryKind.Prefix, 9) { Name = "user:", BytesPerSecond = rate }]);
        var terms = ClusterTerms.OwnNodes with { Explain = name => new(name, 0, new(1, 1, 0, 0), [], []) { Memory = memory } };

        Assert.Equal(isNamed, MainCause.OfGrowth(terms, "n1").Contains("user:", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(14, false)]
    [InlineData(21, true)]
    public void A_scale_out_takes_care_only_of_the_overloads_after_its_start(int dueHour, bool isPlanned)
    {
        var relief = Relief.None with { GrowthAt = ClusterCase.Now.AddHours(20) };

        Assert.Equal(isPlanned, relief.IsPlanned("n1", FindingResource.Cpu, ClusterCase.Now.AddHours(dueHour)));
    }

    [Fact]
    public void A_scale_out_that_is_planned_mutes_nothing_that_is_measured()
    {
        var board = new ClusterCase { Use = n => new NodeUse(n == 1 ? 990 : 10, n == 2 ? 859L << 20 : 0, 0, 0) }.Loaded(10, 10).Board();
        var planned = Relief.None with { GrowthAt = ClusterCase.Now };

        var found = new LoadConditions(Reports.State(), board, Overloads.Of(board), planned, ClusterTerms.OwnNodes, _ => null).Find();

        Assert.Equal(["saturated", "overload", "memory-high"], found.Select(condition => condition.Rule.Kind));
    }

    [Theory]
    [InlineData(180, true, true)]
    [InlineData(180, false, false)]
    [InlineData(2, true, false)]
    public void A_plan_for_later_needs_no_person_if_a_policy_will_approve_its_parts(int minutes, bool isEnabled, bool expected)
    {
        var plan = ForCpu with { State = PlanState.Proposed, StartAt = ClusterCase.Now.AddMinutes(minutes) };
        var settings = new SettingsValues { AutoApply = true, Policies = [new("small", isEnabled, MaxMoves: 1, MaxBytes: 500, 0, 0)] };

        Assert.Equal(expected, PolicyOutlook.IsLeftToPolicy(plan, settings, ClusterCase.Now));
    }

    private static List<Condition> Find(ClusterCase cluster, params StoredPlan[] plans) =>
        new LoadConditions(
            Reports.State(), cluster.Board(), Overloads.Of(cluster.Board()), new(plans, Reports.State(), 0.7), ClusterTerms.OwnNodes,
            _ => new("k", 0.9, 9)).Find();
}
