using Microsoft.Playwright;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>A page that is still open when its user loses access.</summary>
[Trait("Tier", "Slow")]
public sealed class FormerUserTests
{
    [Fact]
    public async Task An_open_dialog_of_a_demoted_administrator_creates_no_key()
    {
        Chromium.SkipIfMissing();
        await using var console = await ConsoleProcess.StartAsync(
            ConsoleProcess.ShortHistory, "--fleet", "simulated", "--nodes", "3", "--segments", "64");
        using var rest = await RestClient.SignInAsync(console);
        var ann = await rest.PostAsync("/api/v1/users", new { name = "ann", password = "a long password 2", role = "administrator" });
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync();
        var line = new CircuitLine();
        await line.AttachAsync(page);
        page.SetDefaultTimeout(BrowserPatience.Milliseconds);
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/access?tab=keys").AbsoluteUri);
        await page.FillAsync("input[name=name]", "ann");
        await page.FillAsync("input[name=password]", "a long password 2");
        await page.ClickAsync("button[type=submit]");
        await page.ClickAsync(".head-actions .btn.filled");
        await page.Locator(".dialog input").First.FillAsync("too late");
        var create = page.GetByRole(AriaRole.Button, new() { Name = "Create key" });
        await Assertions.Expect(create).ToBeEnabledAsync();

        // The browser hears nothing meanwhile, so its click is sent whatever the server has decided.
        await line.HoldAsync();
        await rest.PatchAsync($"/api/v1/users/{ann.GetProperty("id")}", new { role = "viewer" });
        var sent = await line.SentAsync("click");
        await create.ClickAsync();
        await Eventually.TrueAsync("the click is sent", async () => await line.SentAsync("click") > sent);
        await line.ReleaseAsync();

        await Assertions.Expect(page.Locator("#sign-in-error")).ToContainTextAsync("Your session has expired");
        Assert.Equal(["test"], (await rest.GetAsync("/api/v1/tokens")).EnumerateArray().Select(key => key.GetProperty("name").GetString()));
    }
}
