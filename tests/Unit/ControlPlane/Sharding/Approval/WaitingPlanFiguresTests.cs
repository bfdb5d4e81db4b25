using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>A plan was made for n1 at 900 of 1,000 millicores, and keeps waiting with the same moves.</summary>
public sealed class WaitingPlanFiguresTests
{
    private static readonly SettingsSnapshot People =
        new(1, null, "", "", new SettingsStart(new(), new(), new(), new(), new()).Values, new(), new());

    [Theory]
    [InlineData(980, null)]
    [InlineData(920, 0.98)]
    [InlineData(1080, 0.83)]
    public void Its_figures_follow_a_changed_capacity(int millicores, double? peak) =>
        Assert.Equal(peak, RestatedPeak(PlanOccasion.Due, Cluster(450, millicores)));

    [Theory]
    [InlineData(PlanOccasion.Due, null)]
    [InlineData(PlanOccasion.Requested, 0.94)]
    internal void A_request_gets_it_with_current_figures(PlanOccasion occasion, double? peak) =>
        Assert.Equal(peak, RestatedPeak(occasion, Cluster(470, 1000)));

    [Fact]
    public void A_plan_of_an_earlier_version_has_no_capacity_that_could_have_changed()
    {
        static PlanFindings WithoutCapacities(PlanFindings findings) =>
            findings with { Nodes = [.. findings.Nodes.Select(node => new NodeFinding(node.Node, node.Before, node.After))] };

        Assert.Null(RestatedPeak(PlanOccasion.Due, Cluster(450, 1000), WithoutCapacities));
    }

    private static double? RestatedPeak(PlanOccasion occasion, PlanningInput input, Func<PlanFindings, PlanFindings>? stored = null)
    {
        var made = Worded.Run(Cluster(450, 1000), new());
        var findings = PlanFindings.Of(made, "", ClusterCase.Now);
        var waiting = new StoredPlan("abcd1234", PlanState.Proposed, 1, made.Plan!, stored?.Invoke(findings) ?? findings, null, [], []);

        var decision = ControlStep.Decide(new(occasion, input, People, [waiting.AsOpen(ClusterCase.Now)], [], EpisodeLog.Empty));

        return Assert.IsType<PlanDecision.Keep>(decision).Restated is { } current ? Math.Round(current.Nodes[0].Before, 2) : null;
    }

    private static PlanningInput Cluster(double segmentLoad, int millicores) =>
        new ClusterCase { CpuMillicores = millicores, Threshold = 2000 }.With(1, segmentLoad, segmentLoad).With(2, 50).Plan();
}
