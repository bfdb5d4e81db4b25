using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.Components.Fakes;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;

namespace ShardConsole.Components;

/// <summary>A plan's page leads with its hot spot, and reports what the plan leaves and what it achieved.</summary>
public sealed class PlanReasonTests : ConsoleContext
{
    private static readonly PlanHotSpot Node = new(PlanHotSpot.Node, "n3", 0.91, 0.69, 0.7);
    private static readonly PlanHotSpot Shard = new(PlanHotSpot.Shard, "s-12", 600, 500, 250);

    private FakeTimelines Timelines => Services.GetRequiredService<FakeTimelines>();

    [Fact]
    public void A_waiting_plan_draws_the_forecast_with_and_without_it_against_the_limit()
    {
        Timelines["n3"] = new PlanTimeline([At(-5, 0.4, 0.4)], [At(30, 0.69, 0.91), At(600, 0.1, 0.1)], null);

        var page = Open(s => s with { HotSpots = [Node] });

        var chart = ChartOf(page);
        Assert.Equal([0.4, 0.91, 0.69], chart.Series.Select(s => s.Values.Max()));
        Assert.DoesNotContain(0.1, chart.Series[^1].Values);
        Assert.Equal(("percent", 0.7), (chart.Unit, Assert.Single(chart.Limits).Value));
        Assert.Equal(["91 %", "69 %", "70 %"], Figures(page));
        Assert.Equal("reason", page.Find("header + *").GetAttribute("data-tour"));
        Assert.Single(page.FindAll(".head-actions .filled"));
        Assert.Empty(page.FindAll("[data-tour=outcome], #remaining, #overdue, #policy"));
    }

    [Fact]
    public void The_figures_follow_the_chart_when_the_forecast_has_changed_since_the_proposal()
    {
        Timelines["n3"] = new PlanTimeline([], [At(30, 0.6, 1.2)], null);

        Assert.Equal(["120 %", "60 %", "91 %", "69 %", "70 %"], Figures(Open(s => s with { HotSpots = [Node] })));
    }

    [Theory]
    [InlineData(0.66, true, "0")]
    [InlineData(0.75, false, "5 min")]
    public void The_same_card_turns_to_the_measured_load_once_the_plan_has_run(double peak, bool isPrevented, string timeOver)
    {
        var page = Open(s => s with { State = PlanState.Done, MovesDone = 12, HotSpots = [Node] });

        // The overload before the plan took effect is not its outcome.
        Timelines["n3"] = new PlanTimeline([At(-20, 0.99, 0.99), At(-10, 0.5, 0.8), At(-5, peak, 0.88)], [], Cluster.Now.AddMinutes(-15));
        Cluster.RaiseChanged();

        var card = page.WaitForElement("[data-tour=reason] [data-tour=outcome]");
        Assert.Equal(isPrevented, card.HasAttribute("data-prevented"));
        Assert.Equal(["88 %", $"{100 * peak:0} %", "10 min", timeOver], Figures(page).Take(4));
        Assert.Equal([0.88, peak], ChartOf(page).Series.Select(s => s.Values[^1]));
    }

    [Fact]
    public void The_headline_names_a_hot_spot_that_the_plan_leaves_and_the_card_can_show_it()
    {
        Timelines["s-12"] = new PlanTimeline([], [At(30, 500, 600)], null);
        var page = Open(s => s with { HotSpots = [Node, Shard] });

        Assert.Contains("s-12", page.Find(".answer #remaining").TextContent, StringComparison.Ordinal);
        Assert.DoesNotContain("n3", page.Find("#remaining").TextContent, StringComparison.Ordinal);

        page.FindAll(".reason .segmented button")[1].Click();
        Assert.Equal(("percent", 250 / 5600.0), (ChartOf(page).Unit, ChartOf(page).Limits[0].Value));
    }

    [Fact]
    public void An_overdue_plan_is_marked_and_no_longer_claims_its_old_peak()
    {
        Timelines["n3"] = new PlanTimeline([], [At(30, 0.3, 0.35)], null);

        var page = Open(s => s with { HotSpots = [Node], Overdue = true, UsefulUntil = Cluster.Now.AddHours(-2) });

        Assert.Contains(Zone.Clock(Cluster.Now.AddHours(-2)), page.Find("#overdue").TextContent, StringComparison.Ordinal);
        Assert.Equal(["35 %", "30 %", "70 %"], Figures(page));
        Assert.DoesNotContain("91", page.Find(".answer").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_revert_has_its_own_label_its_figures_and_a_warning()
    {
        var page = Open(s => s with
        {
            Kind = PlanKinds.Membership,
            Purpose = PlanKinds.Revert,
            Reverts = "5b90",
            MinutesOverBefore = 0,
            MinutesOverAfter = 45,
            HotSpots = [Node with { Before = 0.69, After = 0.91 }],
        });

        Assert.Equal(["Proposed", "revert"], page.FindAll("header .chip").Select(c => c.TextContent));
        Assert.Matches("^Reverting .* n3 ", page.Find("#remaining").TextContent);
        Assert.Equal("0 → 45\u00A0min", page.Find("#benefit b").TextContent);
    }

    [Fact]
    public void A_move_that_was_rolled_back_is_not_counted_as_done()
    {
        var page = Open(s => s with { State = PlanState.Done, MovesDone = 11, MovesRolledBack = 1 });

        Assert.Contains("11 of 12 done, 1 rolled back", page.Find(".answer").TextContent, StringComparison.Ordinal);
    }

    private static ChartModel ChartOf(IRenderedComponent<PlanPage> page) =>
        page.FindComponent<PlanReasonCard>().FindComponent<Chart>().Instance.Model!;

    private static string[] Figures(IRenderedComponent<IComponent> page) =>
        [.. page.FindAll(".reason-figures tbody td").Select(cell => cell.TextContent.Replace('\u00A0', ' '))];

    private TimelinePoint At(int minutes, double with, double without) =>
        new(Cluster.Now.AddMinutes(minutes), TimeSpan.FromMinutes(5), with, without);

    private IRenderedComponent<PlanPage> Open(Func<PlanSummary, PlanSummary> change)
    {
        Desks.Detail = Desks.Detail with { Summary = change(Desks.Detail.Summary) };
        return RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, Desks.Detail.Summary.Id[..4]));
    }
}
