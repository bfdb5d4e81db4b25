using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

namespace ShardConsole.Components;

/// <summary>Any span of the history can be shown, and is part of the address.</summary>
public sealed class HeatmapRangeTests : ConsoleContext
{
    private string Address => new Uri(Services.GetRequiredService<NavigationManager>().Uri).PathAndQuery;

    [Fact]
    public void A_span_is_typed_in_the_viewers_zone_and_becomes_the_address()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap?metric=reads");
        var page = RenderAs<HeatmapPage>("viewer");
        Show(page, "2026-11-12T08:00", "2026-11-13T08:00");

        Assert.Equal("/heatmap?metric=reads&t0=1794466800000&t1=1794553200000", Address);
        Assert.Empty(page.FindAll("form.range"));
        Assert.Equal("Custom…", page.Find(".segmented[aria-label='Time range'] .on").TextContent);
    }

    [Theory]
    [InlineData("2026-11-13T08:00", "2026-11-12T08:00", "The end must be after the start.")]
    [InlineData("2020-01-01T00:00", "2026-11-12T08:00", "The range is 2 508 days; the maximum is 731.")]
    [InlineData("2026-10-01T00:00", "2026-10-02T00:00", "No data before Thu 5 Nov 2026, 03:10.")]
    [InlineData("2027-01-01T00:00", "2027-01-02T00:00", "No data after ")]
    public void A_span_that_cannot_be_shown_says_why_and_changes_nothing(string from, string to, string why)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap");
        var page = RenderAs<HeatmapPage>("viewer");
        Show(page, from, to);

        Assert.StartsWith(why, page.Find("form.range [role=alert]").TextContent.Replace('\u202F', ' '), StringComparison.Ordinal);
        Assert.Equal("/heatmap", Address);
    }

    private static void Show(IRenderedComponent<HeatmapPage> page, string from, string to)
    {
        page.FindAll(".segmented[aria-label='Time range'] button").Single(b => b.TextContent == "Custom…").Click();
        foreach (var (part, i) in $"{from}T{to}".Split('T').Select((part, i) => (part, i)))
        {
            page.FindAll("form.range input:not(.calendar)")[i].Input(part);
        }

        page.Find("form.range").Submit();
    }
}
