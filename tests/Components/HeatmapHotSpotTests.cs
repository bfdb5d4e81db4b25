using System.Text.Json;
using System.Text.RegularExpressions;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

namespace ShardConsole.Components;

/// <summary>A canvas shows the same figures as the text around it.</summary>
public sealed partial class HeatmapHotSpotTests : ConsoleContext
{
    [Fact]
    public void Headline_chip_and_map_show_the_same_peak_when_it_changes()
    {
        var module = JSInterop.SetupModule("./js/heatmap.js");
        var map = module.SetupModule(call => call.Identifier == "create");
        map.Mode = JSRuntimeMode.Loose;
        var address = Services.GetRequiredService<NavigationManager>();
        address.NavigateTo("/heatmap");
        Cluster.ShapeNode = node => node with { Dimensions = [] };
        var page = RenderAs<HeatmapPage>("viewer");
        string[] Peaks(JsonElement labels) =>
        [
            .. new[] { page.Find(".answer").TextContent, page.Find("a.pattern").TextContent, labels[0].GetProperty("Text").GetString()! }
                .Select(text => Peak().Match(text).Groups[1].Value).Distinct(),
        ];
        var before = Assert.Single(Peaks(Json(module.Invocations["create"].Single().Arguments[2]).GetProperty("HotSpots")));

        var forecast = Cluster.Forecast!;
        Cluster.Forecast = forecast with { Q90 = [.. forecast.Q90.Select(step => step.Select(load => 1.04f * load).ToArray())] };
        address.NavigateTo("/heatmap");

        page.WaitForAssertion(() => Assert.NotEmpty(map.Invocations["label"]));
        Assert.NotEqual(before, Assert.Single(Peaks(Json(map.Invocations["label"][^1].Arguments[0]))));
    }

    [Fact]
    public void Strips_are_redrawn_when_only_a_peak_changes()
    {
        var canvas = JSInterop.SetupModule("./js/strips.js").SetupModule(call => call.Identifier == "create");
        canvas.Mode = JSRuntimeMode.Loose;
        static StripModel Model(string peak) => new("key", "", [], 0, 0, [new StripRow("s-07", "n3", 0, peak, "09:10", true, "", [])]);
        var strips = Render<Strips>(p => p.Add(x => x.Model, Model("118 %")));

        strips.Render(p => p.Add(x => x.Model, Model("118 %")));
        strips.Render(p => p.Add(x => x.Model, Model("122 %")));

        Assert.Equal(["118 %", "122 %"], canvas.Invocations["show"].Select(call => ((StripModel)call.Arguments[0]!).Rows[0].Peak));
    }

    private static JsonElement Json(object? value) => JsonSerializer.SerializeToElement(value);

    [GeneratedRegex(@"peak ([\d.]+)")]
    private static partial Regex Peak();
}
