using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace ShardConsole.EndToEnd;

/// <summary>The heatmap by keys, by quick presses and over a slow line.</summary>
public sealed partial class SlowHandsTests
{
    [Fact]
    public async Task A_part_of_the_heatmap_is_selected_and_planned_for_by_keys_alone_and_once()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/heatmap?rows=seg").ToString());
        await page.WaitForFunctionAsync("() => +document.querySelector('.heatmap')?.dataset.known > 0", null, new() { Timeout = Guard, PollingInterval = 250 });
        var map = page.Locator(".hm-map");
        var bar = page.Locator(".hm-bar");
        await map.FocusAsync();

        // Held back, the server's answer cannot come between the key that begins and those that select.
        await line.HoldAsync();
        await page.Keyboard.PressAsync("b");
        await SelectAsync();
        await Assertions.Expect(bar).ToContainTextAsync("4 segments");
        await line.ReleaseAsync();
        await Assertions.Expect(page.Locator("button[aria-pressed=true]", new() { HasTextString = "Select" })).ToBeVisibleAsync();
        await Assertions.Expect(bar).ToContainTextAsync("4 segments");
        await Assertions.Expect(bar.Locator("button").First).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(bar).ToBeHiddenAsync();
        await Assertions.Expect(map).ToBeFocusedAsync();

        // Held back, the first answer cannot come between the presses.
        await SelectAsync();
        await line.HoldAsync();
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.PressAsync("Tab");
        await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Create plan" })).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(map).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("p");
        await page.Keyboard.PressAsync("p");

        // Looked for before it can come: it stays for some seconds only.
        var told = Assertions.Expect(page.Locator(".mud-snackbar").First).ToBeVisibleAsync();
        await line.ReleaseAsync();
        await told;
        Assert.Equal(1, await line.SentAsync("PlanFor"));
    }

    [Fact]
    public async Task A_double_click_on_the_heatmap_zooms_out_and_opens_nothing()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/heatmap").ToString());
        await page.WaitForFunctionAsync("() => +document.querySelector('.heatmap')?.dataset.known > 0", null, new() { Timeout = Guard, PollingInterval = 250 });
        var map = page.Locator(".hm-map");
        await map.FocusAsync();
        await page.Keyboard.PressAsync("+");
        await Assertions.Expect(page).ToHaveURLAsync(new Regex("t0="));
        var near = page.Url;

        await map.DblClickAsync(new() { Position = new() { X = 400, Y = 200 } });

        await Assertions.Expect(page).Not.ToHaveURLAsync(near);
        Assert.Equal((1, 0), (await line.SentAsync("ZoomOut"), await line.SentAsync("OpenRow")));
    }

    [Fact]
    public async Task Labels_of_hot_spots_stand_over_no_other_mark_and_no_other_label()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/heatmap").ToString());
        var places = await page.EvaluateAsync<float[][]>("""
            async () => {
              const { labelPlaces } = await import("/js/heatmap-layout.js");
              const marks = [100, 118, 140, 300].map((y) => ({ x: 400, y, w: 60, h: 12 }));
              return labelPlaces(marks, [300, 300, 300, 300], { x: 0, y: 0, w: 1000, h: 400 }).map((p) => (p ? [p.x, p.y] : []));
            }
            """);

        // The first one above its mark; the second has marks on both sides and goes beside its own, the third below, the last above.
        Assert.Equal([[280, 78], [94, 115], [280, 156], [280, 278]], places);
    }

    [Fact]
    public async Task A_heatmap_that_takes_longer_than_the_next_change_is_drawn_nevertheless()
    {
        var (asked, free, givenUp) = (new TaskCompletionSource(), new TaskCompletionSource(), 0);
        page.RequestFailed += (_, request) => givenUp += request.Url.Contains("/api/v1/heatmap", StringComparison.Ordinal) ? 1 : 0;
        await page.RouteAsync("**/api/v1/heatmap*", async route =>
        {
            asked.TrySetResult();
            await free.Task;
            await route.ContinueAsync();
        });
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/heatmap").ToString());
        await asked.Task.WaitAsync(TimeSpan.FromMilliseconds(Guard), TestContext.Current.CancellationToken);

        // A page that is shown again asks for what is new.
        await page.EvaluateAsync("() => document.dispatchEvent(new Event('visibilitychange'))");
        await page.EvaluateAsync("() => document.dispatchEvent(new Event('visibilitychange'))");
        free.SetResult();

        await page.WaitForFunctionAsync("() => +document.querySelector('.heatmap')?.dataset.known > 0", null, new() { Timeout = Guard, PollingInterval = 250 });
        Assert.Equal(0, givenUp);
    }

    // The row under the cursor and the three below it.
    private async Task SelectAsync()
    {
        await page.Keyboard.PressAsync("Home");
        await page.Keyboard.PressAsync("Space");
        for (var i = 0; i < 3; i++)
        {
            await page.Keyboard.PressAsync("ArrowDown");
        }

        await page.Keyboard.PressAsync("Space");
    }
}
