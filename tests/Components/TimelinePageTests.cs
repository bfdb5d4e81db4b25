using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.ControlPlane.Dashboard.Pages.Timeline;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Components;

public sealed class TimelinePageTests : ConsoleContext
{
    [Fact]
    public void An_incident_shows_its_server_time_and_cause_as_text()
    {
        var page = Open("timeline?incident=1", "viewer");

        Assert.Matches(@"CPU of n1 rose from 40\s% to 102\s%, with its peak at 03:10", page.Find("#rose").TextContent);
        Assert.Contains("<b id=forged>post</b>", page.Find("#why").TextContent, StringComparison.Ordinal);
        Assert.Empty(page.FindAll("#forged, #incident button"));
        Assert.Equal(["gap", "incident 1", "restart"], page.FindAll("#happened .chip").Select(chip => chip.TextContent));
    }

    [Theory]
    [InlineData("incident=2", "not a stored incident")]
    [InlineData("incident=x", "not a stored incident")]
    [InlineData("from=2026-03-02&to=2026-03-01", "not a range of time")]
    [InlineData("hours=99999999999", "not a range of time")]
    public void A_wrong_address_is_named(string query, string expected) =>
        Assert.Contains(expected, Open($"timeline?{query}", "viewer").Find(".strip").TextContent, StringComparison.Ordinal);

    [Fact]
    public void A_range_is_read_from_the_address()
    {
        Open("timeline?from=2026-03-01T01:00:00Z&to=2026-03-01T05:00:00Z", "viewer");

        Assert.Equal(["read 2026-03-01 01:00:00Z"], Services.GetRequiredService<FakePast>().Calls);
    }

    [Fact]
    public void An_operator_silences_the_cluster_and_ends_that()
    {
        var page = Open("timeline", "operator");
        var dialogs = Render<MudDialogProvider>();

        page.FindAll("button").Single(button => button.TextContent == "Silence…").Click();
        dialogs.WaitForElement("textarea").Input("<i>upgrade</i>");
        dialogs.Find(".btn.filled").Click();
        Assert.Contains("<i>upgrade</i>", page.WaitForElement(".silence").TextContent, StringComparison.Ordinal);

        page.Find(".silence button").Click();
        page.WaitForAssertion(() => Assert.Empty(page.FindAll(".silence")));
    }

    private IRenderedComponent<TimelinePage> Open(string address, string role)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo(address);
        return RenderAs<TimelinePage>(role);
    }
}
