using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class LabelsTests
{
    [Fact]
    public void A_planned_move_s_reason_fits_into_a_cell()
    {
        var move = Assert.Single(Planner.Run(new ClusterCase().With(1, 30, 25, 65).With(2, 10).Plan(), new PlanningOptions()).Plan!.Moves);
        Assert.Matches(@"^\d+ % of s-01's peak load$", Labels.Headline(move.Reason).Replace('\u00A0', ' '));
        Assert.Equal("Segment 3 was pinned here", Labels.Headline("Segment 3 was pinned here; it goes back."));
    }
}
