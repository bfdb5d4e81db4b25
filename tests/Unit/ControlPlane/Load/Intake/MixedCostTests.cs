using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Load.Intake;

public sealed class MixedCostTests
{
    [Theory]
    [InlineData(125, 1500, 1400, 1500)]
    [InlineData(50_000, 8, 7.9, 8.1)]
    [InlineData(5, 200, 20, 21)]
    public void Nine_polls_price_costly_or_frequent_commands_but_not_those_of_an_idle_server(
        int commands, double micros, double least, double most)
    {
        var cost = new OperationCost(1);
        for (var poll = 0; poll < 9; poll++)
        {
            cost.AddMixed(commands, commands * micros);
        }

        Assert.InRange(cost.Current().Read, least, most);
    }

    [Fact]
    public void Ten_reports_of_a_node_price_a_few_costly_reads()
    {
        var cost = new OperationCost(1);
        for (var report = 0; report < 10; report++)
        {
            cost.Add([Reports.Load(0, 50, 1, 50 * 1000)]);
        }

        Assert.InRange(cost.Current().Read, 350, 1000);
    }

    [Fact]
    public void One_stalled_report_hardly_changes_the_cost()
    {
        var cost = new OperationCost(1);
        for (var report = 0; report < 500; report++)
        {
            cost.Add([Reports.Load(0, 200, 0, 200 * 60)]);
        }

        cost.Add([Reports.Load(0, 200, 0, 200_000)]);

        Assert.InRange(cost.Current().Read, 55, 66);
    }

    [Fact]
    public void Writes_that_are_thinly_spread_over_the_segments_have_their_true_price_on_followers()
    {
        var (live, random) = (new LiveLoad(64, new IntakeOptions(), TimeProvider.System), new Random(1));
        for (var second = 0; second < 300; second++)
        {
            var (at, segment) = (DateTimeOffset.UnixEpoch.AddSeconds(second), 2 * random.Next(32));
            Array.ForEach(
                [
                    Reports.Report(Reports.N1, second, at, Reports.Load(segment, 0, 100, 20_000)),
                    Reports.Report(Reports.N2, second, at, Reports.Load(segment, 0, keys: -1) with { FollowerCpuMicros = 100 * 80 }),
                ],
                report => live.Add(report, ReportSlice.Of(report, OwnedSegments.Of(Reports.Map), at, at.AddSeconds(1), live.Levels)));
        }

        Assert.InRange(live.Cost.Follow, 75, 80);
    }

    [Fact]
    public void A_quarter_of_a_minute_of_few_costly_requests_overrules_the_default()
    {
        var cost = new OperationCost(1);
        for (var report = 0; report < 45; report++)
        {
            cost.Add([Reports.Load(0, 20, 0, 20 * 1800)]);
        }

        Assert.InRange(cost.Current().Read, 0.97 * 1800, 1800);
    }
}
