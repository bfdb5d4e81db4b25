using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Dashboard.Pages.Capacity;

namespace ShardConsole.Components;

public sealed class CapacityPageTests : ConsoleContext
{
    [Fact]
    public void A_viewer_sees_the_answer_the_hours_and_the_days()
    {
        var page = RenderAs<CapacityPage>("viewer");

        Assert.Contains("has 3 primaries and needs 5", page.Markup, StringComparison.Ordinal);
        Assert.Contains("No. If n1 fails, its successor reaches 120", page.Find("#loss").TextContent, StringComparison.Ordinal);
        Assert.Equal((24, 1), (page.FindAll("#hours tbody tr").Count, page.FindAll("#hours .warn").Count));
        Assert.Equal("<b>Sale", page.Find("#days tbody td:last-child").TextContent);
    }

    [Fact]
    public void The_address_holds_a_what_if()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("capacity?factor=2&day=2026-03-06");

        var page = RenderAs<CapacityPage>("viewer");

        Assert.Contains("traffic on Fri 6 Mar", page.Markup, StringComparison.Ordinal);
        Assert.Equal(["5", "10", "5"], page.FindAll("#days tbody td:nth-child(2)").Take(3).Select(cell => cell.TextContent));
    }
}
