using System.Globalization;
using System.Text.Json;
using Microsoft.Playwright;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>What only a browser shows: a plan's start on the fleet's curve, and tables that stay short in the page however long they are. Over a simulated fleet of many nodes.</summary>
[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class ScheduleAndTablesTests
{
    private const int Nodes = 130;
    private const float Guard = BrowserPatience.Milliseconds;
    private static readonly PageWaitForFunctionOptions Patient = new() { Timeout = Guard, PollingInterval = 250 };

    [Fact]
    public async Task A_plan_s_start_is_moved_by_keys_and_pointer_scheduled_and_taken_back_and_long_tables_stay_short_in_the_page()
    {
        Chromium.SkipIfMissing();
        await using var console = await ConsoleProcess.StartAsync(
            ConsoleProcess.ShortHistory, "--fleet", "simulated", "--nodes", Nodes.ToString(CultureInfo.InvariantCulture), "--segments", "512", "--clock", "1");
        using var rest = await RestClient.SignInAsync(console);
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync(new BrowserNewPageOptions { ViewportSize = new ViewportSize { Width = 1440, Height = 900 } });
        page.SetDefaultTimeout(Guard);
        page.SetDefaultNavigationTimeout(Guard);
        var site = new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority);
        await page.GotoAsync(site + "/sign-in");
        await page.FillAsync("input[name=name]", "ops-1");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Overview");

        await ReadTablesAsync(page, site);
        await ScheduleAsync(page, site, await PlanAsync(rest, console));
    }

    private static async Task ReadTablesAsync(IPage page, string site)
    {
        await page.GotoAsync(site + "/fleet");
        var rows = page.Locator(".scroll.long table.grid tbody tr[tabindex]");
        await Assertions.Expect(page.Locator(".scroll.long table.grid")).ToHaveAttributeAsync("aria-rowcount", (Nodes + 1).ToString(CultureInfo.InvariantCulture));
        await Assertions.Expect(rows.First).ToBeVisibleAsync();
        Assert.InRange(await rows.CountAsync(), 10, 80);

        // Those out of sight come when they are scrolled to.
        // The table's height changes as its rows are measured, so one scroll may fall short.
        await page.WaitForFunctionAsync("""
            () => {
              const box = document.querySelector(".scroll.long");
              const last = [...box.querySelectorAll("table.grid tbody tr[tabindex]")].at(-1)?.getBoundingClientRect();
              box.scrollTo(0, box.scrollHeight);
              return last && last.top < box.getBoundingClientRect().bottom && last.bottom > box.getBoundingClientRect().top;
            }
            """, null, Patient);
        var last = await rows.Last.Locator("b").First.InnerTextAsync();

        // Typed as by hand: each letter is a page of its own, and none may take a later letter away.
        var find = page.GetByRole(AriaRole.Searchbox, new() { Name = "Filter nodes" });
        await find.PressSequentiallyAsync(last, new() { Delay = 30 });
        await Assertions.Expect(page).ToHaveURLAsync($"{site}/fleet?find={last}");
        await Assertions.Expect(find).ToHaveValueAsync(last);
        await Assertions.Expect(page.Locator("table.grid tbody tr[tabindex]", new() { HasTextString = last }).First).ToBeVisibleAsync();
        await Assertions.Expect(page.Locator(".scroll.long")).ToHaveCountAsync(0);
    }

    private static async Task ScheduleAsync(IPage page, string site, string plan)
    {
        await page.GotoAsync($"{site}/plans/{plan}");
        await page.ClickAsync("#plan-details > summary");
        var slider = page.GetByRole(AriaRole.Slider, new() { Name = "Start of the plan" });
        await Assertions.Expect(slider).ToBeVisibleAsync();
        await page.WaitForFunctionAsync("() => document.querySelector('input[data-along]')?.style.width", null, Patient);

        // By the pointer: somewhere on the right half of the curve; then by two keys to the right.
        var box = (await slider.BoundingBoxAsync())!;
        await slider.HoverAsync(new() { Position = new() { X = 0.7f * box.Width, Y = box.Height / 2 } });
        await page.Mouse.DownAsync();

        // A live update can move the slider away under the pressed pointer.
        await slider.EvaluateAsync("""
            async (e) => {
              e.closest("section").style.marginTop = "80px";
              await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)));
            }
            """);
        await page.Mouse.UpAsync();
        var words = page.Locator(".start-at b");
        var dragged = long.Parse(await slider.InputValueAsync(), CultureInfo.InvariantCulture);
        var soonest = long.Parse((await slider.GetAttributeAsync("min"))!, CultureInfo.InvariantCulture);
        Assert.True(dragged > soonest + 360, $"A press on the right half of the curve is hours ahead: {dragged - soonest} min.");
        await Assertions.Expect(words).ToContainTextAsync(Clock(dragged));
        await slider.FocusAsync();
        await page.Keyboard.PressAsync("ArrowRight");
        await page.Keyboard.PressAsync("ArrowRight");
        await Assertions.Expect(words).ToContainTextAsync(Clock(dragged + 10));

        await page.Locator(".start-at .btn").ClickAsync();
        await page.Locator(".mud-dialog .btn.filled").ClickAsync();
        await Assertions.Expect(page.Locator(".chip", new() { HasTextString = "Scheduled" }).First).ToBeVisibleAsync();
        var scheduled = await page.EvaluateAsync<string>("async (id) => (await (await fetch(`/api/v1/plans/${id}`)).json()).summary.startAt", plan);
        Assert.Equal(dragged + 10, DateTimeOffset.Parse(scheduled, CultureInfo.InvariantCulture).ToUnixTimeSeconds() / 60);

        await page.GetByRole(AriaRole.Button, new() { Name = "More", Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Menuitem, new() { Name = "Undo schedule" }).ClickAsync();
        await Assertions.Expect(slider).ToBeVisibleAsync();
    }

    // The browser shows times in the zone of the machine.
    private static string Clock(long minutes) => TimeZoneInfo.ConvertTime(DateTimeOffset.FromUnixTimeSeconds(60 * minutes), TimeZoneInfo.Local).ToString("HH:mm", CultureInfo.InvariantCulture);

    private static async Task<string> PlanAsync(RestClient rest, ConsoleProcess console)
    {
        static List<JsonElement> Items(JsonElement answer) => [.. (answer.ValueKind == JsonValueKind.Array ? answer : answer.GetProperty("items")).EnumerateArray()];
        var shards = await Eventually.ValueAsync(
            "every shard has a predicted load", async () => Items(await rest.GetAsync("/api/v1/shards")) is { Count: > 0 } all && all.All(s => s.GetProperty("peak").ValueKind == JsonValueKind.Number) ? all : null,
            () => console.Output);
        var busy = shards.Select(s => s.GetProperty("peak").GetDouble()).OrderDescending().ElementAt(shards.Count / 10);

        // The next forecast's plan would take the place of the one that is scheduled.
        await rest.PutAsync("/api/v1/settings", new { thresholdMillicores = 0.85 * busy, comfortZone = 1.0, planAfterForecast = false, reason = "a tenth of the shards is to be relieved" });
        await rest.PostAsync("/api/v1/plans", new { });
        return await Eventually.ValueAsync(
            "a plan", async () => Items(await rest.GetAsync("/api/v1/plans?state=proposed")) is { Count: > 0 } all ? all[0].GetProperty("id").GetString() : null, () => console.Output);
    }
}
