using Bunit;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;
using ShardConsole.ControlPlane.Dashboard.Pages.Quality;

namespace ShardConsole.Components;

public sealed class PromiseTests : ConsoleContext
{
    private PlanPromise Missed => new(PromiseVerdict.Missed)
    {
        MeasuredAt = Cluster.Now,
        Nodes = [new(default, "n2", 0.5, 0.5, 0.3, null), new(default, "<b>n1", 0.71, 0.7, 0.93, PromiseMiss.NotRelieved)],
    };

    [Fact]
    public async Task A_plan_shows_its_miss_and_an_operator_acknowledges_it()
    {
        var id = Desks.Detail.Summary.Id[..4];
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.Done, Promise = Missed } };
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, id));
        Assert.Equal(["<b>n1", "71 %", "70 %", "93 %", "Not relieved"], Cells(page, "#promise tbody tr:last-child td"));

        var opening = page.Find("#missed button").ClickAsync(new());
        dialogs.WaitForElement("textarea").Input("seen");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;

        Assert.Equal([$"acknowledge {id} by ops-1: seen"], Desks.Asked);
    }

    [Fact]
    public void The_quality_page_counts_the_plans_that_kept_their_promise()
    {
        Desks.Plans[1] = Desks.Plans[1] with { Promise = Missed };
        Desks.Plans[3] = Desks.Plans[3] with { Promise = Missed with { Verdict = PromiseVerdict.Kept } };
        Desks.Plans[4] = Desks.Plans[4] with { Promise = Missed with { Verdict = PromiseVerdict.Unknown } };

        var card = RenderAs<PromisesCard>("viewer");

        Assert.Contains("1 missed, 1 kept, 1 unknown", TextOf(card), StringComparison.Ordinal);
        Assert.Equal(["Missed", "<b>n1", "71 %", "70 %", "93 %"], Cells(card, "tbody tr:first-child td").Skip(2));
    }

    private static IEnumerable<string> Cells(IRenderedComponent<Microsoft.AspNetCore.Components.IComponent> rendered, string selector) =>
        rendered.FindAll(selector).Select(cell => cell.TextContent.Replace('\u00A0', ' ').Replace('\u202F', ' ').Trim());
}
