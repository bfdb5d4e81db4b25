using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>A plan promised to take n1 from 90 to 60 %, and n2 from 20 to 50 %. A byte a second cost a millicore before it.</summary>
public sealed class PromiseCheckTests
{
    private static readonly PromiseTerms Terms = new(
        [new(ClusterCase.Node(1), 0.9, 0.6, true), new(ClusterCase.Node(2), 0.2, 0.5, true)], ClusterCase.Now, ClusterCase.Now,
        ClusterCase.Now.AddHours(2), false);

    private PromiseState state = PromiseCheck.Begin(Sample(0, (600, 600), (500, 500)));
    private int seconds;

    [Theory]
    [InlineData(600, 630, 500, 540, null, null)]
    [InlineData(600, 880, 500, 250, PromiseMiss.NotRelieved, null)]
    [InlineData(600, 300, 500, 1000, null, PromiseMiss.AbovePromise)]
    [InlineData(300, 690, 250, 690, null, null)]
    internal void Only_load_that_the_traffic_does_not_explain_is_a_miss(
        float traffic1, float cpu1, float traffic2, float cpu2, PromiseMiss? first, PromiseMiss? second)
    {
        var promise = Observe(90, (traffic1, cpu1), (traffic2, cpu2));

        Assert.Equal([first, second], promise.Nodes.Select(node => node.Miss));
        Assert.Equal((first ?? second) is null ? PromiseVerdict.Kept : PromiseVerdict.Missed, promise.Verdict);
    }

    [Theory]
    [InlineData(500, true)]
    [InlineData(570, false)]
    public void A_small_relief_is_missed_unless_all_nodes_drift_alike(float other, bool isMissed)
    {
        var small = Terms with { Pledges = [new(ClusterCase.Node(1), 0.76, 0.66, true), Terms.Pledges[1]] };

        var nodes = PromiseCheck.Compare(state, small, Sample(90, (660, 750), (500, other)));

        Assert.Equal(isMissed, nodes[0].Miss is not null);
    }

    [Theory]
    [InlineData(950, 980, PromiseVerdict.Unknown, false)]
    [InlineData(2240, 1070, PromiseVerdict.Unknown, true)]
    [InlineData(2240, 690, PromiseVerdict.Unknown, true)]
    [InlineData(2240, 450, PromiseVerdict.Kept, true)]
    internal void Neither_an_overloaded_node_nor_an_implausible_estimate_proves_a_promise(
        float traffic, float cpu, PromiseVerdict verdict, bool isImplausible)
    {
        var promise = Observe(90, (traffic, cpu), (500, 500));

        Assert.Equal((verdict, isImplausible), (promise.Verdict, promise.Nodes[0].IsImplausible));
    }

    [Theory]
    [InlineData(100, PromiseVerdict.Pending)]
    [InlineData(450, PromiseVerdict.Kept)]
    internal void A_promise_is_not_kept_before_its_load_has_come(float load, PromiseVerdict verdict) => Assert.Equal(
        verdict, PromiseCheck.Next(state, Terms with { Load = ([1], 250) }, Sample(90, (load, load), (load, load))).Promise.Verdict);

    [Fact]
    public void A_short_spike_is_no_miss()
    {
        Assert.Equal(PromiseVerdict.Pending, Observe(50, (600, 950), (500, 500)).Verdict);
        Observe(10, (600, 600), (500, 500));

        Assert.NotEqual(PromiseVerdict.Missed, Observe(50, (600, 950), (500, 500)).Verdict);
    }

    [Fact]
    public void The_sample_with_the_highest_demand_stands()
    {
        Observe(90, (200, 200), (200, 200));
        Observe(20, (650, 660), (500, 500));

        Assert.Equal(0.66, Observe(20, (100, 100), (100, 100)).Nodes[0].Measured, 3);
    }

    [Fact]
    public void Traffic_that_is_unknown_is_not_taken_for_none() =>
        Assert.Equal(PromiseVerdict.Unknown, Observe(90, (float.NaN, 880), (500, 500)).Verdict);

    [Fact]
    public void A_bulk_load_before_the_plan_causes_no_miss()
    {
        state = PromiseCheck.Begin(Sample(0, (600, 600), (500, 500)) with { Traffic = [(60_000, 600), (500, 500)] });

        Assert.Equal(PromiseVerdict.Unknown, Observe(90, (900, 900), (500, 500)).Verdict);
    }

    [Fact]
    public void On_a_fast_clock_a_promise_is_judged_while_its_peak_lasts()
    {
        var atPeak = Sample(3600, (600, 630), (500, 540)) with { Settling = TimeSpan.FromMinutes(144) };

        var next = PromiseCheck.Next(state, Terms with { EndedAt = ClusterCase.Now.AddHours(-4) }, atPeak);

        Assert.Equal(PromiseVerdict.Kept, next.Promise.Verdict);
    }

    [Theory]
    [InlineData(600, 880, true)]
    [InlineData(100, 150, true)]
    [InlineData(600, 610, false)]
    [InlineData(900, 1000, false)]
    public void A_miss_holds_policies_until_its_cause_has_changed(float traffic, float cpu, bool holds)
    {
        Assert.True(Observe(90, (600, 880), (500, 500)).HoldsPolicies);

        Assert.Equal(holds, Observe(700, (traffic, cpu), (500, 500)).HoldsPolicies);
    }

    private static PromiseSample Sample(int seconds, params (float Traffic, float Cpu)[] nodes)
    {
        var board = new ClusterCase { Use = n => new NodeUse(nodes[n - 1].Cpu, 0, 0, 0) }.Loaded(1, 1).Board();
        return new(
            ClusterCase.Now.AddSeconds(seconds), board, new MeasuredLoad([.. nodes.Select(node => node.Cpu)], []),
            [.. nodes.Select(node => (node.Traffic, node.Traffic))], TimeSpan.FromMinutes(1), Overloads.Of(board, 120));
    }

    private PlanPromise Observe(int duration, params (float Traffic, float Cpu)[] nodes)
    {
        for (var end = seconds + duration; seconds < end; seconds += 10)
        {
            state = PromiseCheck.Next(state, Terms, Sample(seconds, nodes));
        }

        return state.Promise;
    }
}
