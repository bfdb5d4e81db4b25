using Microsoft.Playwright;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// One control plane with a simulated fleet and one browser for many short tests, each in its own signed-in browser context.
/// The collection runs alone, so the fleet does not use a core while the other tests run.
/// </summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class SharedConsole : IAsyncLifetime, ICollectionFixture<SharedConsole>
{
    private IPlaywright? playwright;
    private IBrowser? browser;
    private string? session;

    internal ConsoleProcess Process { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        if (!File.Exists(ConsoleTests.Browser))
        {
            return;
        }

        Process = await ConsoleProcess.StartAsync("--fleet", "simulated", "--nodes", "9", "--segments", "64", "--clock", "60x");
        playwright = await Playwright.CreateAsync();
        browser = await playwright.Chromium.LaunchAsync(ConsoleTests.Launch);
        var page = await NewPageAsync();
        await using var context = page.Context;
        page.SetDefaultTimeout(BrowserPatience.Milliseconds);
        await page.GotoAsync(Process.SetupLink);
        await page.FillAsync("input[name=name]", "ops@example.org");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Overview");
        session = await context.StorageStateAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (browser is not null)
        {
            await browser.DisposeAsync();
        }

        playwright?.Dispose();
        if (Process is not null)
        {
            await Process.DisposeAsync();
        }
    }

    /// <summary>The caller disposes the page's context.</summary>
    internal async Task<IPage> NewPageAsync()
    {
        var context = await browser!.NewContextAsync(new() { ViewportSize = new() { Width = 1440, Height = 900 }, StorageState = session });
        return await context.NewPageAsync();
    }
}
