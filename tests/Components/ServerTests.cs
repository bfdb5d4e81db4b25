using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Nodes;
using ShardConsole.ControlPlane.Dashboard.Pages.Settings;

namespace ShardConsole.Components;

public sealed class ServerTests : ConsoleContext
{
    [Fact]
    public async Task Limits_are_stated_in_a_dialog_that_names_what_is_wrong()
    {
        Cluster.Shape = Servers.Shape;
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=servers");
        var (dialogs, page) = (Render<MudDialogProvider>(), RenderAs<SettingsPage>("administrator"));
        var adding = page.Find("#servers .btn").ClickAsync(new());
        dialogs.WaitForElement("input[placeholder='10.0.1.*']").Input("*");
        dialogs.Find("input[inputmode=numeric]").Input("2000");
        Assert.Contains("2000 is outside 1..1000", TextOf(dialogs), StringComparison.Ordinal);

        dialogs.Find("input[inputmode=numeric]").Input("500");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await adding;

        Assert.Contains("server \"*\": added", TextOf(page), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cache-*", "6")]
    [InlineData("db-*", "0")]
    public async Task An_entry_counts_the_servers_that_it_matches_by_any_address(string pattern, string matches)
    {
        Cluster.Shape = Servers.Shape;
        Cluster.ShapeNode = node => node with { Aliases = [node.Address, $"cache-{node.Name}:6379"] };
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=servers");
        var (dialogs, page) = (Render<MudDialogProvider>(), RenderAs<SettingsPage>("administrator"));

        var adding = page.Find("#servers .btn").ClickAsync(new());
        dialogs.WaitForElement("input[placeholder='10.0.1.*']").Input(pattern);
        dialogs.Find("input[inputmode=numeric]").Input("500");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await adding;

        Assert.Equal(matches, page.Find("#servers td.num").TextContent);
    }

    [Fact]
    public void A_hostile_key_name_stays_text()
    {
        HeatCause cause = new(CauseKind.BigKey, 0.7) { Name = "<img src=x>", Command = "hgetall", Bytes = 10_700_000 };
        MemoryCause leak = new(MemoryKind.Prefix, 9_000_000) { Name = "<img>:", BytesPerSecond = 50_000 };
        var server = new ServerExplanation("a:1", 0.9, new(100, 0, 0, 0), [cause], []) { Memory = new(1, null, null, null, [leak]) };

        var list = Render<HeatCauseList>(p => p.Add(x => x.Of, server));

        Assert.Contains("HGETALL of the big key <img src=x> (10.7 MB)", list.Find("tbody").TextContent, StringComparison.Ordinal);
        Assert.Matches(@"MB/min\s*keys with the prefix <img>:", list.Find("#memory-causes").TextContent);
        Assert.Empty(list.FindAll("img"));
    }
}
