using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

namespace ShardConsole.Components;

/// <summary>A part of the heatmap: what one node or shard carries, what is pinned, what was selected.</summary>
public sealed class HeatmapPartsTests : ConsoleContext
{
    private string Address => new Uri(Services.GetRequiredService<NavigationManager>().Uri).PathAndQuery;

    [Theory]
    [InlineData("n3", "/heatmap?node=n3")]
    [InlineData("s-07", "/heatmap?shard=7")]
    [InlineData(" 7 ", "/heatmap?shard=7")]
    [InlineData("nobody", "/heatmap?node=nobody")]
    [InlineData("", "/heatmap?rows=seg")]
    public void One_field_takes_nodes_and_shards(string typed, string expected)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap?node=n1");
        var page = RenderAs<HeatmapPage>("viewer");
        Assert.Equal("n1", page.Find("input[list]").GetAttribute("value"));
        Assert.Contains("s-12", page.FindAll("datalist option").Select(o => o.GetAttribute("value")));

        page.Find("input[list]").Change(typed);

        Assert.Equal(expected, Address);
    }

    [Fact]
    public async Task What_a_pin_or_a_zoom_needs_is_there_before_it_so_that_the_map_stays_where_it_is()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap");
        var page = RenderAs<HeatmapPage>("viewer");
        string[] Parts() => [.. page.FindAll(".toolbar > *, .map-card, .pattern-chips > *, .pins").Select(e => e.TagName + e.ClassName)];
        var before = Parts();
        Assert.True(page.FindAll(".toolbar button").Single(b => b.TextContent == "Reset").HasAttribute("disabled"));

        await page.InvokeAsync(() => page.Instance.Pinned("3@1766221200000", "segment 3, Sat 09:00–10:00: 2 mcore (1 – 3)"));
        await page.InvokeAsync(() => page.Instance.ZoomTo(1766221200000, 1766224800000, 0, 40));

        Assert.Equal(before, Parts());
        Assert.Contains("segment 3, Sat 09:00–10:00: 2 mcore", page.Find(".pins").TextContent, StringComparison.Ordinal);
        Assert.False(page.FindAll(".toolbar button").Single(b => b.TextContent == "Reset").HasAttribute("disabled"));
    }

    [Fact]
    public async Task Selected_segments_are_opened_together_with_their_forecast()
    {
        var page = RenderAs<HeatmapPage>("viewer");

        await page.InvokeAsync(() => page.Instance.OpenAll([427, 428, 611]));

        page.WaitForAssertion(() => Assert.Equal(["427", "428", "611"], page.FindAll("tbody td a").Select(a => a.TextContent).Order(StringComparer.Ordinal)));
        Assert.Contains("Selected segments", page.Find(".map-card h2").TextContent, StringComparison.Ordinal);

        page.FindAll(".map-card button").Single(b => b.TextContent.StartsWith("Show heatmap", StringComparison.Ordinal)).Click();
        await page.InvokeAsync(() => page.Instance.OpenAll([427]));
        Assert.EndsWith("segment=427", Address, StringComparison.Ordinal);
        Assert.Single(page.FindAll(".heatmap"));
    }

    [Fact]
    public async Task The_table_is_there_while_the_map_is_still_being_taken_apart()
    {
        var map = JSInterop.SetupModule("./js/heatmap.js").SetupModule(i => i.Identifier == "create");
        var dropping = map.SetupVoid("dispose");
        var page = RenderAs<HeatmapPage>("viewer");

        var opening = page.InvokeAsync(() => page.Instance.OpenAll([427, 428]));

        page.WaitForElement(".map-card h2");
        Assert.False(opening.IsCompleted);
        dropping.SetVoidResult();
        await opening;
    }

    [Theory]
    [InlineData("", "One row per shard")]
    [InlineData("?range=7d", "One row per shard")]
    [InlineData("?rows=seg", "By slot")]
    [InlineData("?s0=16&s1=40", "By slot")]
    [InlineData("?order=shard&shard=7", "By shard")]
    public async Task It_opens_with_shards_unless_the_link_is_about_segments_and_a_row_opens_its_hottest(string query, string rows)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo($"heatmap{query}");
        var page = RenderAs<HeatmapPage>("viewer");
        Assert.Contains(rows, page.FindComponents<Pick>().Select(pick => pick.Instance.Value));

        await page.InvokeAsync(() => page.Instance.OpenRow(3, null));

        Assert.Contains("order=hot&shard=3", Address, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Why_selected_segments_need_no_plan_is_said_where_they_were_selected()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap");
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.NothingToDo, Reason = "Nothing to do for these 2 segments: s-07 peaks at 90 mcore at 09:20, threshold 250." } };
        var page = RenderAs<HeatmapPage>("operator");

        await page.InvokeAsync(() => page.Instance.PlanFor([427, 428]));

        var said = Services.GetRequiredService<ISnackbar>().ShownSnackbars.Single();
        Assert.Equal(("Nothing to do for these 2 segments: s-07 peaks at 90 mcore at 10:20, threshold 250.", Severity.Info), (said.Message, said.Severity));
        Assert.Equal("/heatmap", Address);

        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.Proposed } };
        await page.InvokeAsync(() => page.Instance.PlanFor([427, 428]));
        Assert.StartsWith("/plans/", Address, StringComparison.Ordinal);
    }
}
