using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

namespace ShardConsole.Unit.ControlPlane;

public sealed class OperatorTermsTests
{
    [Fact]
    public void A_pin_takes_a_hash_tag()
    {
        var rule = new ConstraintRule("big", ConstraintKind.Pin, true, [], []) { Tags = ["{tenant-3}"] };

        Assert.Null(ConstraintRules.Problem(rule));
        Assert.Equal(258, Assert.Single(ConstraintRules.SegmentsOf(rule, 1024, null)).Value);
        Assert.StartsWith("tags:", ConstraintRules.Problem(rule with { Tags = ["tenant-3"] }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "?range=5m&ahead=0h")]
    [InlineData(20, "?range=30m&ahead=0h")]
    [InlineData(180, "?range=2h&ahead=1h")]
    [InlineData(1440, "?range=24h")]
    [InlineData(20160, "")]
    public void The_heatmap_opens_on_the_time_that_has_data(int minutes, string query) =>
        Assert.Equal(query, HeatmapView.Fitting(TimeSpan.FromMinutes(minutes)).ToQuery());

    [Fact]
    public void The_default_range_can_be_chosen_on_a_young_cluster() =>
        Assert.Equal("?range=48h&rows=seg", HeatmapView.Default.ToQuery(HeatmapView.Fitting(TimeSpan.Zero)));

    [Theory]
    [InlineData(NoPlan.NoMoveHelps, 1.1, true)]
    [InlineData(NoPlan.BenefitTooSmall, 0.9, false)]
    [InlineData(NoPlan.BenefitTooSmall, 0.72, null)]
    [InlineData(NoPlan.Unlikely, 1.1, null)]
    internal void An_overload_without_a_plan_is_reported_unless_it_is_slight(NoPlan why, double load, bool? isSevere)
    {
        var finding = new PlanFinding(
            FindingKind.Overload, SubjectKind.Node, "n1", FindingResource.Cpu, default, default, 0.7, load, load, default);
        var result = new PlanningResult(null, null, null!, [], []) { NoPlan = why, Findings = [finding] };

        Assert.Equal(isSevere, UnrelievedOverload.Of(result, ClusterTerms.OwnNodes)?.IsSevere);
    }
}
