using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace ShardConsole.EndToEnd;

/// <summary>The steps of the demo's story, as the browser test meets them.</summary>
internal static partial class DemoStory
{
    /// <summary>The clock is slow, and the tour leads to a plan that keeps a node within its comfort zone.</summary>
    public static async Task PlanWaitsAsync(IPage page, string site)
    {
        await page.GotoAsync(site);
        await Assertions.Expect(page.Locator(".tour")).ToHaveAttributeAsync("data-stage", "PlanWaiting");
        await Assertions.Expect(page.Locator("[data-tour~=hot-spot]")).ToBeInViewportAsync();
        Assert.Equal(2, (await GetAsync(page, site, "cluster")).GetProperty("clockFactor").GetDouble());
        Assert.Equal(60, (await GetAsync(page, site, "limits")).GetProperty("retainSeconds").GetInt32());

        await page.Locator(".tour a").ClickAsync();
        await Assertions.Expect(page.Locator("[data-tour~=reason] canvas").First).ToBeVisibleAsync();
        await Assertions.Expect(page.Locator(".tour button")).ToBeInViewportAsync();
        var plan = await GetAsync(page, site, new Uri(page.Url).AbsolutePath[1..]);
        var spot = plan.GetProperty("summary").GetProperty("hotSpots")[0];
        Assert.True(spot.GetProperty("kind").ValueEquals("node"), $"No node is a hot spot: {plan.GetProperty("summary")}");
        double Of(string field) => spot.GetProperty(field).GetDouble();
        Assert.InRange(Of("limit"), Of("after"), Of("before"));
    }

    /// <summary>The clock has run on to the peak, and the plan's page draws the measured load beside what it would have been.</summary>
    public static async Task PeakComesAsync(IPage page, string site)
    {
        await page.GotoAsync(site);
        await Assertions.Expect(page.Locator(".tour")).ToHaveAttributeAsync("data-stage", FromThePeakOn());
        Assert.Equal(144, (await GetAsync(page, site, "cluster")).GetProperty("clockFactor").GetDouble());

        var plans = (await GetAsync(page, site, "plans?state=done")).GetProperty("items").EnumerateArray();
        await page.GotoAsync($"{site}/plans/{plans.First(plan => plan.GetProperty("movesDone").GetInt32() > 0).GetProperty("id")}");
        await Assertions.Expect(page.Locator("[data-tour~=outcome] canvas").First).ToBeVisibleAsync();
    }

    private static async Task<JsonElement> GetAsync(IPage page, string site, string route) =>
        (await (await page.APIRequest.GetAsync($"{site}/api/v1/{route}")).JsonAsync())!.Value;

    [GeneratedRegex("SaleOpen|Measured|Ended")]
    private static partial Regex FromThePeakOn();
}
