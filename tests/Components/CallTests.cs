using Bunit;
using Microsoft.AspNetCore.Components.Web;
using MudBlazor;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages.Home;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;

namespace ShardConsole.Components;

/// <summary>Each button shows the call that it makes, in its own dialog or in that of its page; and what a newcomer sees first.</summary>
public sealed class CallTests : ConsoleContext
{
    [Fact]
    public async Task A_page_shows_the_calls_of_its_buttons_beside_its_own()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlansPage>("operator");
        await page.FindAll(".head-actions button").Single(b => b.TextContent.Trim() == "API request").ClickAsync(new());
        var choice = dialogs.WaitForElement("select");
        Assert.Equal(["Current view", "Make a plan now"], dialogs.FindAll("option").Select(o => o.TextContent));
        Assert.StartsWith("curl \"$SHARDCONSOLE_URL/api/v1/plans\"", dialogs.Find("pre").TextContent, StringComparison.Ordinal);
        await choice.ChangeAsync(new() { Value = "1" });
        Assert.StartsWith("curl -X POST \"$SHARDCONSOLE_URL/api/v1/plans\"", dialogs.Find("pre").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Whoever_may_only_look_is_shown_the_call_of_looking_alone()
    {
        var dialogs = Render<MudDialogProvider>();
        await RenderAs<PlansPage>("viewer").FindAll(".head-actions button").Single(b => b.TextContent.Trim() == "API request").ClickAsync(new());
        dialogs.WaitForElement("pre");
        Assert.Empty(dialogs.FindAll("select"));
    }

    [Fact]
    public async Task Halt_all_shows_its_call_and_goes_away_with_Escape()
    {
        var (popovers, dialogs) = (Render<MudPopoverProvider>(), Render<MudDialogProvider>());
        var halt = RenderAs<HaltControl>("operator");
        await halt.Find("button").ClickAsync(new());
        await popovers.WaitForElement(".halt-pop").KeyDownAsync(new KeyboardEventArgs { Key = "Escape" });
        Assert.Equal("false", halt.Find("button").GetAttribute("aria-expanded"));

        await halt.Find("button").ClickAsync(new());
        await popovers.FindAll(".halt-pop button").Single(b => b.TextContent.Trim() == "API request").ClickAsync(new());
        Assert.StartsWith("curl -X POST \"$SHARDCONSOLE_URL/api/v1/halt\"", dialogs.WaitForElement("pre").TextContent, StringComparison.Ordinal);
        Assert.Empty(Desks.Asked);
    }

    [Fact]
    public async Task A_new_cluster_says_what_it_waits_for_until_all_is_there_or_it_is_put_off()
    {
        (Cluster.Forecast, var plans) = (null, Desks.Plans.ToList());
        Desks.Plans.Clear();
        var card = RenderAs<FirstStepsCard>("operator");
        Assert.Equal(["Nodes", "Load"], card.FindAll("li.done b").Select(b => b.TextContent));
        Assert.Equal(["Forecast", "Planning"], card.FindAll("li:not(.done) b").Select(b => b.TextContent));
        Assert.Contains("redis-cli -c -h 10.0.1.10 -p 6379", TextOf(card), StringComparison.Ordinal);
        Assert.Contains("needs a few minutes of load", TextOf(card), StringComparison.Ordinal);
        Assert.Contains("uses current load until the first forecast", TextOf(card), StringComparison.Ordinal);
        Cluster.LearntShare = 0.59;
        Assert.Contains("59 % done", TextOf(RenderAs<FirstStepsCard>("operator")), StringComparison.Ordinal);

        await card.Find("button").ClickAsync(new());
        Assert.Empty(card.FindAll("section"));

        Desks.Plans.AddRange(plans);
        await using var all = new ConsoleContextOfAll();
        Assert.Empty(all.Card.FindAll("section"));
    }

    private sealed class ConsoleContextOfAll : ConsoleContext
    {
        public IRenderedComponent<FirstStepsCard> Card => RenderAs<FirstStepsCard>("operator");
    }
}
