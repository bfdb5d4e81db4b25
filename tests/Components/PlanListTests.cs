using Bunit;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.Components.Fakes;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Migrations;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;

namespace ShardConsole.Components;

/// <summary>What is told of plans beside their buttons: what waits, what was promised and what came, what was refused.</summary>
public sealed class PlanListTests : ConsoleContext
{
    private string Short => Desks.Detail.Summary.Id[..4];

    [Fact]
    public void Moves_of_an_approved_plan_are_listed_before_any_of_them_begins()
    {
        Desks.Plans[0] = Desks.Plans[0] with { State = PlanState.Approved };
        Desks.Detail = Desks.Detail with { Summary = Desks.Plans[0] };
        Cluster.Waiting = 12;

        var page = RenderAs<MigrationsPage>("viewer");
        var rows = page.FindAll("table.grid > tbody > tr");
        Assert.Equal(Desks.Detail.Moves.Select(m => m.Move.Segment.ToString()), rows.Select(r => r.Children[0].TextContent));
        Assert.All(rows, r => Assert.Equal(("Queued", "0"), (r.Children[3].TextContent, r.Children[5].TextContent[..1])));
        Assert.Equal($"plans/{Short}", rows[0].QuerySelector("a")!.GetAttribute("href"));
        Assert.DoesNotContain("No migration is running", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public void A_plan_that_ran_shows_the_result_that_its_own_page_has()
    {
        var applied = Cluster.Now.AddHours(-3);
        Desks.Plans[1] = Desks.Plans[1] with { HotSpots = [new(PlanHotSpot.Node, "n3", 1.2, 0.5, 0.7)] };
        Services.GetRequiredService<FakeTimelines>()["n3"] =
            new PlanTimeline([new(applied.AddHours(1), TimeSpan.FromMinutes(5), Without: 1.18, With: 0.48)], [], applied);

        var row = RenderAs<PlansPage>("viewer").FindAll("tbody tr").Single(r => r.TextContent.Contains("5b90", StringComparison.Ordinal));

        Assert.Equal(
            "n3 stayed within its comfort zone. Without this plan it would have reached 118\u00A0%", row.QuerySelector(".result")!.TextContent);
    }

    [Fact]
    public void Proposals_that_never_ran_fold_into_one_line()
    {
        var first = Desks.Plans[0];
        Desks.Plans.Clear();
        Desks.Plans.AddRange(Enumerable.Range(1, 3).Select(i =>
            first with { Id = $"aaa{i}", State = i == 1 ? PlanState.Rejected : PlanState.Expired, ReplacedBy = i == 1 ? null : "bbbb" }));
        Desks.Plans.Add(first with { State = PlanState.NothingToDo, MadeAt = Cluster.Now, Reason = "No move helps s-11." });

        var page = RenderAs<PlansPage>("viewer");

        Assert.Empty(page.FindAll("tbody tr"));
        Assert.Equal("3 proposals did not run: 2 replaced, 1 rejected", page.Find("#lapsed-plans summary").TextContent.Replace('\u00A0', ' '));
        Assert.Equal("No move helps s-11.", page.Find("#nothing-to-do p").TextContent);
    }

    [Fact]
    public async Task A_plan_that_waits_is_rejected_from_the_list_and_the_answer_says_when_planning_looked_last()
    {
        await Settings.SaveAsync(Settings.Values with { PlanAfterForecast = true }, null, "ops-1", "", default);
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlansPage>("operator");
        Assert.Contains("before 08:55", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("(last: 2 min ago)", TextOf(page), StringComparison.Ordinal);

        var opening = page.FindAll(".plan-card button").Single(b => b.TextContent == "Reject").ClickAsync(new());
        dialogs.WaitForElement("textarea").Input("wait for the release");
        await dialogs.Find(".btn.danger").ClickAsync(new());
        await opening;
        Assert.Equal([$"reject {Short}  by ops-1: wait for the release"], Desks.Asked);
    }

    [Fact]
    public void What_was_not_moved_is_told_once_for_each_reason()
    {
        var page = RenderAs<PlanPage>("viewer", p => p.Add(x => x.Id, Short));
        Assert.Equal(3, page.FindAll(".refused dt").Count);
        Assert.Equal("611, 409, 17", page.FindAll(".refused dt").Single(d => d.TextContent.StartsWith("One key", StringComparison.Ordinal)).NextElementSibling!.TextContent);
    }

    [Fact]
    public void The_start_of_a_plan_is_typed_with_24_hours_and_escape_closes_its_form()
    {
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, Short));
        page.FindAll(".head-actions button").Single(b => b.TextContent == "Schedule").Click();
        var fields = page.FindAll(".schedule input:not(.calendar)");
        Assert.Equal("04:05", fields[1].GetAttribute("value"));
        fields[1].Input("18:4");
        Assert.Contains("Enter a date and a time.", TextOf(page), StringComparison.Ordinal);
        page.FindAll(".schedule input:not(.calendar)")[1].Input("18:45");
        Assert.Equal("18:45", page.Find(".start-at b").TextContent);

        page.Find(".schedule").KeyDown("Escape");
        Assert.Empty(page.FindAll(".schedule"));
    }
}
