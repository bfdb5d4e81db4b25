using Microsoft.Playwright;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// One control plane with a simulated fleet and one browser for many short tests, each in its own signed-in browser context.
/// The collection runs alone, so the fleet does not use a core while the other tests run.
/// </summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class SharedConsole : IAsyncDisposable, ICollectionFixture<SharedConsole>
{
    private Task? starting;
    private IPlaywright? playwright;
    private IBrowser? browser;
    private string? session;

    /// <summary>Null before the first <see cref="NewPageAsync"/>.</summary>
    internal ConsoleProcess Process { get; private set; } = null!;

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
        // Not in InitializeAsync: xUnit calls that at the start of the run, also for a collection that runs last.
        await (starting ??= StartAsync());
        var earlier = Process.Output.Length;
        Evidence.Add("the shared control plane", () => Process.Output[earlier..]);
        return BrowserErrors.Watch(await OpenAsync());
    }

    private async Task StartAsync()
    {
        Process = await ConsoleProcess.StartAsync(
            ConsoleProcess.ShortHistory, "--fleet", "simulated", "--nodes", "9", "--segments", "64", "--clock", "60x");
        playwright = await Playwright.CreateAsync();
        browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await OpenAsync();
        await using var context = page.Context;
        page.SetDefaultTimeout(BrowserPatience.Milliseconds);
        await page.GotoAsync(Process.SetupLink);
        await page.FillAsync("input[name=name]", "ops@example.org");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Overview");
        session = await context.StorageStateAsync();
    }

    private async Task<IPage> OpenAsync()
    {
        var context = await browser!.NewContextAsync(new() { ViewportSize = new() { Width = 1440, Height = 900 }, StorageState = session });
        return await context.NewPageAsync();
    }
}
