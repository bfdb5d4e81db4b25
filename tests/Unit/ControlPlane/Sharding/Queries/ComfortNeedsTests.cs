using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

public sealed class ComfortNeedsTests
{
    [Fact]
    public void A_node_that_runs_short_of_memory_waits_for_a_person_unless_a_plan_does()
    {
        var board = new ClusterCase { Use = n => new NodeUse(10, n == 1 ? 859L << 20 : 1 << 20, 0, 0) }.With(1, 10).With(2, 10).Board();

        var need = Assert.Single(Needs.Of(Reports.State(), null, board, isPlanned: false));

        Assert.Equal("Node n1 exceeds its memory comfort zone", need.Title);
        Assert.StartsWith("Utilisation is 84 % (limit 70 %).", need.Detail, StringComparison.Ordinal);
        Assert.Empty(Needs.Of(Reports.State(), null, board, isPlanned: true));
    }

    [Fact]
    public void A_shard_over_its_threshold_is_the_planners_matter_before_it_is_a_persons()
    {
        var board = new ClusterCase { Threshold = 100 }.With(1, 60, 60).With(2, 10).Board();

        Assert.Equal("Shard s-01 exceeds its sharding threshold", Assert.Single(Needs.Of(Reports.State(), null, board, isPlanned: false)).Title);
        Assert.Empty(Needs.Of(Reports.State(), null, board, isPlanned: true));
    }

    [Fact]
    public void A_node_over_its_cpu_comfort_zone_is_an_alert_unless_a_plan_is_open()
    {
        var board = new ClusterCase { Threshold = 1e6 }.With(1, 1e5).With(2, 10).Board();

        Assert.Contains(Needs.Of(Reports.State(), null, board, isPlanned: false), need => need.Kind == "comfort" && need.Title.StartsWith("Node n1 ", StringComparison.Ordinal));
        Assert.Empty(Needs.Of(Reports.State(), null, board, isPlanned: true));
    }
}
