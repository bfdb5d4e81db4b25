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

    [Theory]
    [InlineData(1000, false)]
    [InlineData(980, false)]
    [InlineData(920, true)]
    [InlineData(2000, true)]
    [InlineData(0, false)]
    public void The_planner_is_due_when_the_scores_show_a_changed_capacity(int millicores, bool isDue)
    {
        var before = new PlanSignals(null, People, Cluster(300, 1000).Scores, [], EpisodeLog.Empty);

        var now = before with { Scores = Cluster(300, millicores).Scores };

        Assert.Equal(isDue, ControlTrigger.IsDue(before, now, TimeSpan.FromSeconds(5)));
    }

    [Fact]
    public void Its_figures_follow_a_changed_capacity_while_the_overload_is_young()
    {
        var input = Cluster(450, 920);

        var decision = Decide(PlanOccasion.Due, input, Overloads.Of(input.Scores));

        Assert.Equal(0.98, PeakOf(decision));
    }

    [Theory]
    [InlineData(225, 1000, typeof(PlanDecision.Wait))]
    [InlineData(450, 2000, typeof(PlanDecision.Rest))]
    public void It_outlasts_a_dip_but_not_a_capacity_that_ends_the_overload(double segmentLoad, int millicores, Type expected)
    {
        var input = Cluster(segmentLoad, millicores);
        var episodes = Overloads.Of(input.Scores, before: Overloads.Of(Cluster(450, 1000).Scores, 120));

        Assert.IsType(expected, Decide(PlanOccasion.Due, input, episodes));
    }

    [Theory]
    [InlineData(FindingBasis.Measured, 1.48, 0.9)]
    [InlineData(FindingBasis.Measured, 0.95, null)]
    [InlineData(FindingBasis.Forecast, 1.48, null)]
    internal void A_measured_peak_that_is_far_off_is_restated(FindingBasis basis, double stated, double? peak)
    {
        PlanFindings Stating(PlanFindings findings) =>
            findings with { Causes = [findings.Causes[0] with { Basis = basis, Before = stated }] };

        Assert.Equal(peak, RestatedPeak(PlanOccasion.Due, Cluster(450, 1000), Stating));
    }

    [Fact]
    public void A_plan_of_an_earlier_version_has_no_capacity_that_could_have_changed()
    {
        static PlanFindings WithoutCapacities(PlanFindings findings) =>
            findings with { Nodes = [.. findings.Nodes.Select(node => new NodeFinding(node.Node, node.Before, node.After))] };

        Assert.Null(RestatedPeak(PlanOccasion.Due, Cluster(450, 1000), WithoutCapacities));
    }

    private static double? RestatedPeak(PlanOccasion occasion, PlanningInput input, Func<PlanFindings, PlanFindings>? stored = null) =>
        PeakOf(Decide(occasion, input, EpisodeLog.Empty, stored));

    private static double? PeakOf(PlanDecision decision) =>
        Assert.IsType<PlanDecision.Keep>(decision).Restated is { } current ? Math.Round(current.Nodes[0].Before, 2) : null;

    private static PlanDecision Decide(
        PlanOccasion occasion, PlanningInput input, EpisodeLog episodes, Func<PlanFindings, PlanFindings>? stored = null)
    {
        var made = Worded.Run(Cluster(450, 1000), new());
        var findings = PlanFindings.Of(made, "", ClusterCase.Now);
        var waiting = new StoredPlan("abcd1234", PlanState.Proposed, 1, made.Plan!, stored?.Invoke(findings) ?? findings, null, [], []);

        return ControlStep.Decide(new(occasion, input, People, [waiting.AsOpen(ClusterCase.Now)], [], episodes));
    }

    private static PlanningInput Cluster(double segmentLoad, int millicores) =>
        new ClusterCase { CpuMillicores = millicores, Threshold = 2000, Use = node => new(node == 1 ? 2 * segmentLoad : 50, 0, 0, 0) }
            .With(1, segmentLoad, segmentLoad).With(2, 50).Plan();
}
