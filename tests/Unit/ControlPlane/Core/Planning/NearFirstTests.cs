using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>What is needed soon is planned by itself; what is needed later is seen early and does not begin early.</summary>
public sealed class NearFirstTests
{
    private static readonly PlanningOptions Options = new();

    [Fact]
    public void What_is_needed_hours_ahead_has_a_plan_at_once_and_nothing_of_it_is_due()
    {
        // Step 18 begins seven hours ahead.
        var plan = Worded.Run(Cluster(k => k < 18 ? 0.5 : 1.2), Options).Plan!;

        Assert.NotEmpty(plan.Moves);
        Assert.All(plan.Moves, m => Assert.InRange(m.StartAt!.Value, ClusterCase.Now.AddHours(1), ClusterCase.Now.AddHours(7)));
        Assert.Equal(0, DuePart.Of(plan, ClusterCase.Now, TimeSpan.FromMinutes(30)).Count);
    }

    [Theory]
    [InlineData(18, 0, 60)]
    [InlineData(4, 1, null)]
    public void Leadership_is_not_transferred_for_what_comes_hours_later(int hotFrom, int due, int? minutes)
    {
        // n1 leads two shards, and n2 follows both. From the given step on that is more than n1 may bear.
        var cluster = new ClusterCase { Nodes = 2, Shards = 4, Replication = 2, FollowerRatio = 0.1, CpuMillicores = 200, Threshold = 150, MeasuredRatio = 0.5, Shape = k => k < hotFrom ? 0.5 : 1 };

        var input = cluster.With(1, 60, 30).With(3, 82).With(2, 5).With(4, 5).Plan();
        var result = Worded.Run(input, Options);

        DateTimeOffset? start = minutes is { } m ? ClusterCase.Now.AddMinutes(m) : null;
        Assert.Equal(start, Assert.Single(result.Plan!.Transfers).StartAt);
        Assert.Equal(start ?? ClusterCase.Now, result.Figures.SuggestedStart);
        Assert.Equal(start, Assert.Single(Planner.Evaluate(input, Options, [], result.Plan.Transfers).Plan!.Transfers).StartAt);
        Assert.Equal(due, DuePart.Of(result.Plan, ClusterCase.Now, TimeSpan.FromMinutes(30)).Transfers.Count);
    }

    [Fact]
    public void Before_a_freeze_the_plan_does_not_wait_for_newer_forecasts()
    {
        // The threshold is passed in five hours; nothing may begin from half an hour ahead until long after.
        var freeze = new FrozenTime(ClusterCase.Now.AddMinutes(30), ClusterCase.Now.AddHours(8));
        var input = Cluster(k => k < 16 ? 0.5 : 1.2) with { Frozen = [freeze] };

        var plan = Worded.Run(input, Options).Plan!;

        Assert.All(plan.Moves, m => Assert.InRange(m.StartAt!.Value, ClusterCase.Now, freeze.Start.AddTicks(-1)));
        Assert.Equal(plan.Moves.Length, DuePart.Of(plan, ClusterCase.Now, TimeSpan.FromMinutes(30)).Moves.Count);
    }

    [Fact]
    public void What_takes_hours_to_copy_is_due_hours_before_it_is_needed()
    {
        // One segment of 120 GB: 2 h 47 min at 12 MB/s, with half as much in reserve, for what is needed in five hours.
        var input = Cluster(k => k < 16 ? 0.5 : 1.2);
        IReadOnlyList<Move> Due(long bytes) =>
            DuePart.Of(Worded.Run(input with { SegmentBytes = [.. input.SegmentBytes.Select(_ => bytes)] }, Options with { MaxBytes = long.MaxValue / 2 }).Plan!, ClusterCase.Now, TimeSpan.FromMinutes(30)).Moves;

        Assert.Single(Due(120_000_000_000));
        Assert.Empty(Due(12_000_000_000));
    }

    [Fact]
    public void What_many_nodes_copy_at_once_is_not_due_as_early_as_if_one_copied_it_all()
    {
        // Four shards have to give 20 GB each: 28 min at once, 1 h 51 min one after the other.
        var cluster = new ClusterCase { Nodes = 8, Shards = 8, Shape = k => k < 16 ? 0.5 : 1.2, Bytes = [.. Enumerable.Repeat(20_000_000_000L, 8)] };
        var plan = Worded.Run(cluster.With(1, 50, 50).With(2, 50, 50).With(3, 50, 50).With(4, 50, 50).Plan(), Options with { MaxBytes = long.MaxValue / 2 }).Plan!;

        Assert.Equal(4, plan.Moves.Length);
        Assert.Equal(0, DuePart.Of(plan, ClusterCase.Now, TimeSpan.FromMinutes(30)).Count);
    }

    [Fact]
    public void What_is_needed_soon_asks_for_no_more_than_that()
    {
        // 110 mcore now, 200 from three hours ahead on.
        var input = Cluster(k => k < 14 ? 1.1 : 2);

        var soon = Worded.Run(input, Options).Plan!;

        Assert.Single(soon.Moves);
        Assert.Equal(soon.Moves, DuePart.Of(soon, ClusterCase.Now, TimeSpan.FromMinutes(30)).Moves);
        Assert.Equal(ClusterCase.Now.AddHours(2), Worded.Run(input, Options).PlannedUntil);
        Assert.InRange(Worded.Run(input, Options with { SoonFirst = false }).Plan!.Moves.Length, 2, 3);
    }

    // A shard with 100 mcore and two that are nearly empty; the threshold is 100.
    private static PlanningInput Cluster(Func<int, double> shape) => new ClusterCase { Nodes = 3, Shards = 3, Shape = shape }.With(1, 30, 25, 25, 20).With(2, 10).With(3, 10).Plan();
}
