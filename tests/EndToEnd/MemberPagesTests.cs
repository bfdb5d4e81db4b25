using Microsoft.Playwright;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>Members and integrity in a browser, over real nodes: what is asked for there happens, and the pages tell it without a reload.</summary>
[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class MemberPagesTests
{
    private const float Guard = BrowserPatience.Milliseconds;

    [Fact]
    public async Task Replicas_are_compared_a_node_is_added_filled_drained_and_kept_from_the_console()
    {
        Chromium.SkipIfMissing();
        await using var console = await ConsoleProcess.StartAsync(new Dictionary<string, string> { [ConsoleProcess.Segments] = "128" });
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync(new BrowserNewPageOptions { ViewportSize = new ViewportSize { Width = 1440, Height = 900 } });
        page.SetDefaultTimeout(Guard);
        await page.GotoAsync(console.SetupLink);
        await page.FillAsync("input[name=name]", "ops-1");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Overview");
        var site = new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority);

        // Who leads is asked to compare, and right after the founding not every shard has its leader.
        await page.WaitForFunctionAsync(
            "async () => { const shards = await (await fetch('/api/v1/shards')).json(); return shards.length === 12 && shards.every((s) => s.leader === s.preferredLeader); }", null,
            new() { Timeout = Guard, PollingInterval = 250 });
        await page.GotoAsync(site + "/integrity");
        await ConfirmAsync(page, page.GetByRole(AriaRole.Button, new() { Name = "Check all now" }));
        await Assertions.Expect(page.Locator("tbody .chip.ok", new() { HasTextString = "in sync" }).Nth(11)).ToBeVisibleAsync();
        await PicturesAsync(page, "integrity-compared");

        await page.GotoAsync(site + "/fleet");
        await ConfirmAsync(page, page.GetByRole(AriaRole.Button, new() { Name = "Add node", Exact = true }));
        var newcomer = page.Locator("table.tall > tbody > tr", new() { HasTextString = "n4" }).First;

        // Its four shards are born with it and get their other replicas.
        await Assertions.Expect(page.Locator("table.changes-grid tbody tr", new() { HasTextString = "Done" })).ToHaveCountAsync(4);
        await Assertions.Expect(newcomer.Locator(".chip")).ToHaveTextAsync("empty");
        await PicturesAsync(page, "members-joined");

        await ConfirmAsync(page, newcomer.GetByRole(AriaRole.Button, new() { Name = "Fill", Exact = true }));
        await Assertions.Expect(newcomer.Locator(".chip")).ToHaveTextAsync("up");
        await Assertions.Expect(page.Locator("table.changes-grid tbody tr", new() { HasTextString = "Done" })).ToHaveCountAsync(12);
        await PicturesAsync(page, "members-filled");

        // Three replicas a shard on the three that are left: n4's go to others, so the drain of another one has somewhere to go.
        await ConfirmAsync(page, newcomer.GetByRole(AriaRole.Button, new() { Name = "Drain", Exact = true }));
        await Assertions.Expect(newcomer.Locator(".chip")).ToHaveTextAsync("drained");
        await PicturesAsync(page, "members-drained");
        await ConfirmAsync(page, newcomer.GetByRole(AriaRole.Button, new() { Name = "Cancel drain" }));
        await Assertions.Expect(newcomer.Locator(".chip")).ToHaveTextAsync("empty");

        await page.GotoAsync(site + "/audit");
        await Assertions.Expect(page.Locator("tbody td", new() { HasTextString = "Drain ended" }).First).ToBeVisibleAsync();
    }

    /// <summary>Opens a dialog, gives the reason and confirms; again where the dialog says that it cannot be done at this moment, as for a node that a busy machine keeps silent.</summary>
    private static async Task ConfirmAsync(IPage page, ILocator button)
    {
        await button.ClickAsync();
        var dialog = page.Locator(".mud-dialog");
        await dialog.Locator("textarea").FillAsync("end-to-end test");
        var confirm = dialog.Locator(".mud-dialog-actions .btn.filled, .mud-dialog-actions .btn.danger");
        await Eventually.TrueAsync("the dialog is done", async () =>
        {
            if (await dialog.CountAsync() > 0)
            {
                await confirm.ClickAsync(new() { Timeout = 10_000 });
                await dialog.WaitForAsync(new() { State = WaitForSelectorState.Detached, Timeout = 10_000 });
            }

            return true;
        });
    }

    private static async Task PicturesAsync(IPage page, string name)
    {
        var pictures = Directory.CreateDirectory(Path.Combine(new DirectoryInfo(AppContext.BaseDirectory).Parent!.Parent!.Parent!.FullName, "screenshots"));
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            await page.EmulateMediaAsync(new PageEmulateMediaOptions { ColorScheme = scheme });
            await page.ScreenshotAsync(new PageScreenshotOptions { Path = Path.Combine(pictures.FullName, $"{name}-{(scheme == ColorScheme.Dark ? "dark" : "light")}.png"), FullPage = true });
            Assert.Empty(await page.EvaluateAsync<string[]>(ConsoleTests.Faults));
        }
    }
}
