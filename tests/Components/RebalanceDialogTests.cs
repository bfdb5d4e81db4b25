using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;

namespace ShardConsole.Components;

public sealed class RebalanceDialogTests : ConsoleContext
{
    [Fact]
    public async Task A_plan_can_be_proposed_only_for_a_choice_that_moves_something()
    {
        var balance = new Balance([], new(0.02, 0.66), new(0.02, 0.05), [new(default, "n7", 0.2, 0.2, 850_000_000, 500_000_000, null)]);
        var proposal = new BalanceProposal("abcd1234", "", balance, 0, 0, 0, 0, []);
        Desks.Balancing = by => new(new Outcome(null, "", proposal.Id), proposal with { Moves = by is [BalancedResource.Memory] ? 9 : 0 });
        var dialogs = Render<MudDialogProvider>();
        await RenderAs<PlansPage>("operator").FindAll("button").Single(b => b.TextContent == "Rebalance…").ClickAsync(new());

        Assert.Matches(@"n7.*850\sMB → 500\sMB", dialogs.WaitForElement("tbody tr").TextContent.ReplaceLineEndings(" "));
        Assert.True(dialogs.Find(".btn.filled").HasAttribute("disabled"));
        await dialogs.FindAll("button").Single(b => b.TextContent.Trim() == "Memory").ClickAsync(new());
        await dialogs.Find(".btn.filled").ClickAsync(new());

        Assert.Equal(["rebalance Memory by ops-1"], Desks.Asked);
        Assert.EndsWith("plans/abcd", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }
}
