using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class PlanTimelineTests : HotShardCase
{
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(5);

    private FakeMaps Maps => new(new FakeCluster(World.Fleet));

    [Fact]
    public async Task A_waiting_plan_has_the_forecast_of_its_hot_spots_with_and_without_it()
    {
        var plan = await ProposeAsync();

        var spots = (await DetailAsync(plan.Id)).Summary.HotSpots;

        Assert.Equal([("n1", 0.7), ("s-01", 250)], spots.Select(s => (s.Name, s.Limit)));
        foreach (var spot in spots)
        {
            var timeline = await TimelineAsync(plan, spot);
            Assert.Null(timeline.AppliedAt);
            Assert.Equal(spot.Before, timeline.Forecast.Max(p => p.Without), 3);
            Assert.Equal(spot.After, timeline.Forecast.Max(p => p.With), 3);
        }
    }

    [Fact]
    public async Task After_the_peak_it_has_the_measured_load_under_both_placements_and_keeps_it_when_the_plan_is_reverted()
    {
        var plan = await ProposeAsync();
        var (node, shard) = (await DetailAsync(plan.Id)).Summary.HotSpots is [var first, var second] ? (first, second) : default;
        await RunAsync(plan);

        // The peak is higher than was forecast.
        var peak = TestClock.Start.AddHours(1);
        var slice = new LoadSlice(peak, peak + Step);
        Array.ForEach(Hot, segment => slice.Add(LoadMetric.Cpu, segment, 100, covers: true));
        await World.History.RecordAsync(slice, default);
        World.Real.Advance(TimeSpan.FromDays(2));
        await ForecastAsync(_ => 10);
        var left = 100.0 * (Hot.Length - plan.Plan.Moves.Length);
        await AssertPeaksAsync();

        World.Fleet.State = World.Fleet.State with { Migrations = [] };
        await RunAsync(await FindAsync((await World.Desk.UndoAsync(plan.Id, "ann", default)).Id!));
        await AssertPeaksAsync();

        async Task AssertPeaksAsync()
        {
            foreach (var (spot, unit) in new[] { (shard!, 1.0), (node!, 500.0) })
            {
                var timeline = await TimelineAsync(plan, spot);
                var point = timeline.Measured.Single(p => p.At == peak + (Step / 2));
                Assert.Equal((left / unit, 400 / unit), (Math.Round(point.With, 2), Math.Round(point.Without, 2)));
                Assert.Equal((TestClock.Start, 0), (timeline.AppliedAt, timeline.Forecast.Count));
                Assert.True(double.IsNaN(timeline.Measured[^1].With));
            }
        }
    }

    [Fact]
    public void Each_column_counts_the_leaders_and_owners_of_its_time()
    {
        // The plan gives s-01 to n2 after the first column, and segment 1 to s-01 after the second. Another plan moves that back.
        var transfer = new LeaderTransfer(2, Reports.S1, Reports.N1, Reports.N2, 0, "");
        var move = new Move(1, new SegmentId(1), Reports.S2, Reports.S1, 0, 0, "");
        var plan = new Plan("load", TestClock.Start, 1, "", [move], new PlanPreconditions([], [], 0, []), [transfer]);
        var revert = new Plan("membership", plan.MadeAt, 1, "", [move with { From = move.To, To = move.From }], plan.Preconditions);
        DateTimeOffset At(int column) => TestClock.Start + (column * Step);
        SegmentMatrix Matrix(params float[] values) =>
            new([At(0), At(1), At(2), At(3)], [Step, Step, Step, Step], [values, values, values, values]);
        PlacementChange[] changes = [new(At(1), plan, 2), new(At(2), plan, 1), new(At(3), revert, 1)];
        var map = Reports.Map.Apply(new ReplicasChanged(Reports.S1, [Reports.N1, Reports.N2], Reports.N2));
        var maps = MapTimeline.Assuming(MapSnapshot.Of(map, _ => ""));
        (double, double)[] Of(HotSpotLoad load) =>
            [.. load.Measured(plan, maps, changes, Matrix(100, 40), Matrix(10, 4), At(4)).Select(p => (p.With, p.Without))];

        var n1 = new HotSpotLoad(s => s.PreferredLeader == Reports.N1 ? LoadRole.Lead : LoadRole.Follow, 1, 1);
        Assert.Equal([(105, 105), (15, 105), (15, 105), (15, 105)], Of(n1));
        var s1 = new HotSpotLoad(s => s.Id == Reports.S1 ? LoadRole.Lead : null, 0, 1);
        Assert.Equal([(100, 100), (100, 100), (140, 100), (100, 100)], Of(s1));

        // The record also has what no plan did: s-02 fails over to n1, and later another tool moves segment 0 to it.
        var transferred = Reports.State().Elect(Reports.S1, Reports.N2).Elect(Reports.S2, Reports.N1);
        maps = Timelines.Of(
            (0, Reports.State()), (5, transferred), (10, transferred.Move(1, Reports.S1)), (15, transferred.Move(0, Reports.S2)));
        Assert.Equal([(105, 105), (51, 141), (15, 141), (141, 141)], Of(n1));
    }

    private async Task<PlanTimeline> TimelineAsync(StoredPlan plan, PlanHotSpot spot) =>
        (await new PlanTimelines(World.Plans, World.Fleet, World.History, Maps, World.Scores, World.Get<CurrentFindings>(), World.Clock)
            .OfAsync(plan.Id, spot, default))!;
}
