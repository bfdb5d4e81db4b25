using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Sharding.WhatIf;

/// <summary>What the coming hours are like without a move, reacting, and with a plan.</summary>
public sealed class CourseRunTests
{
    private static readonly ScoringOptions Scoring = new() { ThresholdMillicores = 1e6 };

    [Fact]
    public void Reacting_leaves_what_passes_before_it_is_seen()
    {
        // From the second hour on n1 bears 800 of 1000. A plan moves one of its segments before; whoever reacts does it once it has lasted a minute.
        var input = Hot().Plan();

        var courses = Of(input, new SegmentMoved(new SegmentId(0), ClusterCase.Shard(2), ""));

        Assert.Equal((23 * 60.0, 2.0, 0.0), (courses.NoMove.MinutesOver, courses.Reacting.MinutesOver, courses.WithPlan.MinutesOver));
        Assert.Equal(((2 * 0.8) + (58 * 0.5)) / 60, courses.Reacting.Busiest[12], 3);
        Assert.Equal(0.5, courses.Reacting.Busiest[13], 3);
        Assert.Equal(courses.NoMove.Busiest.Take(12), courses.Reacting.Busiest.Take(12));
    }

    [Fact]
    public void Load_that_is_judged_over_a_limit_is_answered_although_less_is_expected()
    {
        // Expected are 600, judged are 600 × (1 + 1.28 × 0.2) = 754.
        var input = new ClusterCase { Threshold = 1e6, Spread = 0.2, Correlation = 1 }.With(1, 300, 300).With(2, 50).Plan();

        var courses = Of(input);

        Assert.Equal(24 * 60, courses.NoMove.MinutesOver);

        // So mild an excess takes minutes to pay for a plan.
        Assert.Equal(3, courses.Reacting.MinutesOver);
    }

    [Fact]
    public void Minutes_are_counted_as_far_as_was_planned()
    {
        var input = Hot().Plan();

        Assert.Equal(120, CourseRun.Of(input, m => Throughout(m), input.Now.AddHours(3), Scoring, new PlanningOptions(), ControlReplay.Reactive(Scoring, new()), CancellationToken.None).NoMove.MinutesOver);
    }

    [Fact]
    public void What_is_under_way_counts_as_done()
    {
        var input = Hot().Plan() with { UnderWay = [new MoveUnderWay(new SegmentId(0), ClusterCase.Shard(1), ClusterCase.Shard(2))] };

        Assert.Equal(0, Of(input).NoMove.MinutesOver);
    }

    [Theory]
    [InlineData(130, 1)]
    [InlineData(5, 144)]
    public void Neither_a_high_minimum_benefit_nor_a_fast_clock_handicaps_reacting(double minimum, double clock)
    {
        var (input, options) = (Hot().Plan() with { ClockFactor = clock }, new PlanningOptions { MinGainMinutes = minimum });

        Assert.Equal(2, CourseRun.Of(input, map => Throughout(map), null, Scoring, options, ControlReplay.Reactive(Scoring, options), CancellationToken.None).Reacting.MinutesOver);
    }

    private static ClusterCase Hot() => new ClusterCase { Threshold = 1e6, Course = (s, k) => s < 2 && k >= 12 ? 4 : 1 }.With(1, 100, 100).With(2, 100);

    private static PlanCourses Of(PlanningInput input, params SegmentMoved[] plan) =>
        CourseRun.Of(input, map => Throughout(plan.Aggregate(map, (m, change) => m.Apply(change))), null, Scoring, new PlanningOptions(), ControlReplay.Reactive(Scoring, new()), CancellationToken.None);

    private static ShardMap[] Throughout(ShardMap map) => [.. Enumerable.Repeat(map, ShardConsole.ControlPlane.Core.Forecasting.ForecastSteps.Count)];
}
