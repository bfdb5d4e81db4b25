using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Queries;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class CurrentFindingsTests : HotShardCase
{
    [Fact]
    public async Task A_waiting_plan_has_the_peaks_of_the_overview_after_the_forecast_has_changed()
    {
        var plan = await ProposeAsync();
        await ForecastAsync(step => step is 12 or 13 ? 200 : 10);

        var findings = World.Get<CurrentFindings>().Of(plan).Findings;

        var overview = NodeRows.Of(World.Fleet.State, World.Scores.Newest, World.Scores.AfterPlan, 0.7)[0].Dimensions[0];
        Assert.Equal(overview.Peak, findings.Nodes[0].Before!.Value, 6);
        Assert.Equal(overview.PeakAfterPlan, findings.Nodes[0].After!.Value, 6);
        Assert.Equal(0, plan.Findings.MinutesOverAfter);
        Assert.True(findings.MinutesOverAfter > 0);
    }

    [Fact]
    public async Task A_plan_from_before_the_first_forecast_follows_the_forecast_once_its_reason_is_a_prediction()
    {
        var plan = await ProposeAsync();
        var restated = plan with { Plan = plan.Plan with { Kind = Planner.Reactive } };
        await ForecastAsync(step => step is 12 or 13 ? 200 : 10);

        var findings = World.Get<CurrentFindings>().Of(restated).Findings;

        Assert.Equal(World.Get<CurrentFindings>().Of(plan).Findings.Nodes, findings.Nodes);
    }

    [Fact]
    public async Task A_plan_that_has_run_keeps_the_figures_of_its_creation()
    {
        var plan = await ProposeAsync();
        await RunAsync(plan);
        await ForecastAsync(_ => 200);

        var findings = World.Get<CurrentFindings>().Of(await FindAsync(plan.Id)).Findings;

        Assert.Equal(plan.Findings.Nodes, findings.Nodes);
    }
}
