using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Components;

public sealed class MoveDialogTests : ConsoleContext
{
    [Fact]
    public async Task A_move_can_be_proposed_only_once_its_preview_has_passed()
    {
        var proposal = new MoveProposal("abcd1234", "Moves it.", new ShardId(2), "n2", [], "", "", 0, [], ["n2 gets hot."]);
        Desks.Moving = request => request.To == "s-02" ? new(new Outcome(null, ""), proposal) : new(new Outcome("unsafe", "No room."));
        var dialogs = Render<MudDialogProvider>();
        await RenderAs<PlansPage>("operator").FindAll("button").Single(b => b.TextContent == "Move to…").ClickAsync(new());

        await dialogs.WaitForElement("#move-what").InputAsync(new() { Value = "7, 9–10" });
        Assert.Contains("No room.", TextOf(dialogs), StringComparison.Ordinal);
        Assert.True(dialogs.Find(".btn.filled").HasAttribute("disabled"));

        await dialogs.Find("#move-to").ChangeAsync(new() { Value = "s-02" });
        Assert.Contains("n2 gets hot.", TextOf(dialogs), StringComparison.Ordinal);
        await dialogs.Find("[type=checkbox]").ChangeAsync(new() { Value = true });
        await dialogs.Find(".btn.filled").ClickAsync(new());

        Assert.Equal(["move 7,9,10 to s-02, pin True, by ops-1: "], Desks.Asked);
        Assert.EndsWith("plans/abcd", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_now_does_not_keep_the_scheduled_time()
    {
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.Scheduled } };
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, Desks.Detail.Summary.Id[..4]));

        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Start now").ClickAsync(new());
        await dialogs.WaitForElement(".btn.filled").ClickAsync(new());
        await opening;

        Assert.EndsWith(" now by ops-1: ", Assert.Single(Desks.Asked), StringComparison.Ordinal);
    }
}
