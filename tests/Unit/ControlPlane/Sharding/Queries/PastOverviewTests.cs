using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

/// <summary>What the cluster looked like at a past moment, and how moves did in the last minutes.</summary>
public sealed class PastOverviewTests
{
    private static readonly ModelClock Clock = TestClock.Model(TestClock.Real());

    [Fact]
    public void A_segment_that_has_moved_since_was_with_the_shard_that_it_came_from()
    {
        var state = Reports.State();
        var moved = new MigrationStatus(
            1, "h", 1, new SegmentId(0), Reports.S2, Reports.S1, MigrationPhase.Done, false, 0, 0, 0, 0, 0, 0, 0,
            [new PhaseEntry(MigrationPhase.Preparing, Ms(-30), "", 1, ""), new PhaseEntry(MigrationPhase.Retaining, Ms(-20), "", 2, ""), new PhaseEntry(MigrationPhase.Done, Ms(-10), "", 3, "")]);
        state = state with { Migrations = [moved] };

        Assert.Equal(Reports.S2, PastOverview.MapAt(state, TestClock.Start.AddMinutes(-25), Clock).OwnerOf(new SegmentId(0)));
        Assert.Equal(Reports.S1, PastOverview.MapAt(state, TestClock.Start.AddMinutes(-15), Clock).OwnerOf(new SegmentId(0)));
        Assert.Equal(Reports.S2, PastOverview.MapAt(state, TestClock.Start.AddMinutes(-25), Clock).OwnerOf(new SegmentId(1)));
    }

    [Fact]
    public void Strips_end_where_the_moment_was_and_go_on_with_what_had_been_forecast()
    {
        var at = TestClock.Start;
        var cpu = Matrix(at.AddHours(-1), TimeSpan.FromMinutes(5), 24, 10);
        var told = Matrix(at, TimeSpan.FromHours(1), 2, 20);

        var overview = PastOverview.Of(Reports.Map, at, 640, cpu, told, (30, 10, 5));

        Assert.Equal((24, 2), (overview.Fleet.Measured.Count, overview.Fleet.Q50.Count));
        Assert.Equal((640.0, 1280.0), (overview.Fleet.Measured[0], overview.Fleet.Q50[0]));
        Assert.True(overview.Strips.Times[overview.Strips.FirstForecastColumn - 1] < at && overview.Strips.Times[overview.Strips.FirstForecastColumn] == at);
        Assert.Equal((0.5, 1.0), (overview.Strips.Rows[0][0], overview.Strips.Rows[0][^1]));
        Assert.Equal((40, 0.75), (overview.OpsPerSecond, overview.ReadRatio));
    }

    [Fact]
    public void Rates_are_kept_for_some_minutes_the_oldest_first()
    {
        var rates = new RecentRates();
        for (var i = 0; i < RecentRates.Most + 5; i++)
        {
            rates.Add(new MoveRate(TestClock.Start.AddSeconds(i), i, double.NaN));
            rates.Add(new MoveRate(TestClock.Start.AddSeconds(i), -1, double.NaN));
        }

        Assert.Equal((RecentRates.Most, 5.0, RecentRates.Most + 4.0), (rates.All.Count, rates.All[0].CopyBytesPerSecond, rates.All[^1].CopyBytesPerSecond));
    }

    private static long Ms(int minutes) => TestClock.Start.AddMinutes(minutes).ToUnixTimeMilliseconds();

    private static SegmentMatrix Matrix(DateTimeOffset from, TimeSpan step, int columns, float load) => new(
        [.. Enumerable.Range(0, columns).Select(c => from + (c * step))], [.. Enumerable.Repeat(step, columns)], [.. Enumerable.Range(0, columns).Select(_ => Enumerable.Repeat(load, 64).ToArray())]);
}
