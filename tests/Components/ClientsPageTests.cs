using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.Clients;

namespace ShardConsole.Components;

public sealed class ClientsPageTests : ConsoleContext
{
    public ClientsPageTests()
    {
        var figures = new ClientFigures(500, null, null, null);
        var ends = Enumerable.Range(-59, 60).Select(minutes => Cluster.Now.AddMinutes(minutes));
        Cluster.ServerClients = [new("n1", null, figures, [.. ends.Select(end => new ClientSample(end.AddMinutes(-1), end, figures))])];
    }

    [Fact]
    public async Task The_charts_follow_the_chosen_range_and_an_impossible_one_is_explained()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("clients?minutes=600");
        var page = RenderAs<ClientsPage>("viewer");
        int Points() => page.FindComponent<Chart>().Instance.Model!.Series[0].Times.Count;
        Assert.Contains("from 1 to 60", TextOf(page), StringComparison.Ordinal);
        Assert.Equal(60, Points());

        await page.FindAll(".segmented button").Single(button => button.TextContent == "15 min").ClickAsync(new());

        page.WaitForAssertion(() => Assert.Equal(15, Points()));
    }

    [Fact]
    public void Our_nodes_are_not_called_servers() => Assert.DoesNotMatch("(?i)server|primar", TextOf(RenderAs<ClientsPage>("viewer")));
}
