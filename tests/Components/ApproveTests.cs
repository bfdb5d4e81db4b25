using Bunit;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;

namespace ShardConsole.Components;

/// <summary>The dialog in which a plan is approved: what was looked at is what runs.</summary>
public sealed class ApproveTests : ConsoleContext
{
    private string PlanId => Desks.Detail.Summary.Id;

    [Fact]
    public async Task Approving_quotes_the_plan_that_was_looked_at()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Approve").ClickAsync(new());
        dialogs.WaitForAssertion(() => Assert.Contains("Client impact", dialogs.Markup, StringComparison.Ordinal));
        Assert.Contains("Approve 12\u00A0moves for 04:05", dialogs.Find(".btn.filled").TextContent, StringComparison.Ordinal);
        dialogs.Find("textarea").Input("before the sale");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal([$"approve {PlanId[..4]} \"412-7c1e\" 03:05 by ops-1: before the sale"], Desks.Asked);
    }

    [Fact]
    public async Task While_all_is_halted_it_says_that_what_is_approved_waits()
    {
        Desks.Preview = new(new PlanEta(null, [], null) { Obstacle = "rebalancing is paused by ann" });
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Approve").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        Assert.Contains("It has to wait: rebalancing is paused by ann.", TextOf(dialogs), StringComparison.Ordinal);
        await dialogs.FindAll("button").Single(b => b.TextContent == "Cancel").ClickAsync(new());
        await opening;
    }

    [Fact]
    public async Task Where_moves_begin_at_times_of_their_own_the_last_one_is_named()
    {
        var start = Desks.Detail.Summary.StartAt!.Value;
        Desks.Detail = Desks.Detail with { Moves = [.. Desks.Detail.Moves.Select((m, i) => m with { BeginsAt = i < 8 ? start : start.AddHours(8) })] };
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Approve").ClickAsync(new());
        dialogs.WaitForAssertion(() => Assert.Contains("From 04:05, 12 segments start moving off s-07, between at most 4 pairs of shards at a time, the last at 12:05.", TextOf(dialogs), StringComparison.Ordinal));
        await dialogs.FindAll("button").Single(b => b.TextContent == "Cancel").ClickAsync(new());
        await opening;
    }

    [Fact]
    public async Task How_long_a_plan_takes_follows_the_limits_while_it_is_looked_at()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Approve").ClickAsync(new());
        dialogs.WaitForAssertion(() => Assert.Contains("takes about 4 min.", TextOf(dialogs), StringComparison.Ordinal));
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { Seconds = 2400 }, Etag = "\"413-7c1e\"" };
        Cluster.Limits = Cluster.Limits with { ClusterBytesPerSecond = 2_400_000 };
        Cluster.RaiseChanged();
        dialogs.WaitForAssertion(() => Assert.Contains("at up to 2.4 MB/s", TextOf(dialogs), StringComparison.Ordinal));
        Assert.Contains("takes about 40 min.", TextOf(dialogs), StringComparison.Ordinal);

        // What is approved is still what was opened.
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal([$"approve {PlanId[..4]} \"412-7c1e\" 03:05 by ops-1: "], Desks.Asked);
    }

    [Fact]
    public async Task A_plan_that_went_stale_while_it_was_looked_at_says_so_and_is_not_asked_about_again()
    {
        Desks.Answer = new Outcome("changed", "Plan 7c1e has changed since it was looked at (Stale). Look at it again.");
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Approve").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.Stale, Drift = "segment 427 moved to s-05" } };
        await dialogs.Find(".btn.filled").ClickAsync(new());
        Assert.Contains("Stale, segment 427 moved to s-05", TextOf(dialogs), StringComparison.Ordinal);
        Assert.All(dialogs.FindAll("button").Where(b => b.TextContent.StartsWith("Approve", StringComparison.Ordinal)), b => Assert.True(b.HasAttribute("disabled")));
        await dialogs.FindAll("button").Single(b => b.TextContent == "Cancel").ClickAsync(new());
        await opening;
    }

    [Fact]
    public async Task A_refused_approval_stays_open_and_says_why()
    {
        Desks.Answer = new Outcome("stale", "Segment 427 is no longer on s-07.");
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Approve").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        Assert.Contains("Segment 427 is no longer on s-07.", dialogs.Markup, StringComparison.Ordinal);
        Assert.Contains("The plan changed while this dialog was open", dialogs.Markup, StringComparison.Ordinal);
        await dialogs.FindAll("button").Single(b => b.TextContent == "Cancel").ClickAsync(new());
        await opening;
    }
}
