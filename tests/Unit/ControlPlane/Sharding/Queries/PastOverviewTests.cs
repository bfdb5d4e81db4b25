using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

/// <summary>What the cluster looked like at a past moment, and how moves did in the last minutes.</summary>
public sealed class PastOverviewTests
{
    [Fact]
    public void Each_column_has_the_owners_of_its_time_and_later_changes_do_not_count()
    {
        var (at, moved) = (TestClock.Start, Reports.State().Move(0, Reports.S2).Elect(Reports.S1, Reports.N2));
        var maps = Timelines.Of((-40, Reports.State()), (-20, moved), (10, moved.Move(2, Reports.S2).Elect(Reports.S1, Reports.N1)));
        var (cpu, told) = (Matrix(at.AddHours(-1), TimeSpan.FromMinutes(5), 24, 1), Matrix(at, TimeSpan.FromHours(1), 1, 1));

        var strips = PastOverview.Of(maps, at, 1, cpu, told, default).Strips;

        Assert.Equal([32, 32, 31, 31], strips.Rows[0]);
        Assert.Equal([true, false, false], strips.MapAssumed);
        Assert.Equal(["n2", "n2"], strips.Leaders);
    }

    [Fact]
    public void Strips_end_where_the_moment_was_and_go_on_with_what_had_been_forecast()
    {
        var at = TestClock.Start;
        var cpu = Matrix(at.AddHours(-1), TimeSpan.FromMinutes(5), 24, 10);
        var told = Matrix(at, TimeSpan.FromHours(1), 2, 20);

        var overview = PastOverview.Of(Timelines.Of((0, Reports.State())), at, 640, cpu, told, (30, 10, 5));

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

    private static SegmentMatrix Matrix(DateTimeOffset from, TimeSpan step, int columns, float load) => new(
        [.. Enumerable.Range(0, columns).Select(c => from + (c * step))], [.. Enumerable.Repeat(step, columns)], [.. Enumerable.Range(0, columns).Select(_ => Enumerable.Repeat(load, 64).ToArray())]);
}
