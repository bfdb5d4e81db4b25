using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;
using static Microsoft.Playwright.Assertions;

namespace ShardConsole.EndToEnd.FirstDay;

/// <summary>An operator's path with untagged keys: which shard, which key, why, and a move.</summary>
[Trait("Tier", "Slow")]
public sealed class HeatmapToMoveTests
{
    private const string HotKey = "feed:7";
    private const int Elements = 3000;
    private const float DeadEndMs = 60_000;

    /// <summary>A pixel row within the darkest cell of the newest column; 0 while no cell stands out.</summary>
    private const string HottestRow = """
        () => {
          const canvas = document.querySelector("canvas.hm-cells");
          const column = canvas.getContext("2d").getImageData(canvas.width - 2, 0, 1, canvas.height).data;
          const green = [...column].filter((_, i) => i % 4 === 1);
          const darkest = Math.min(...green);
          const top = green.indexOf(darkest);
          const median = green.toSorted((a, b) => a - b)[green.length >> 1];
          return darkest < median - 40 && green[top + 4] === darkest ? top + 4 : 0;
        }
        """;

    [Fact]
    [Trait("Job", "Long")]
    public async Task On_our_nodes()
    {
        Chromium.SkipIfMissing();
        await using var console = await ConsoleProcess.StartAsync();
        using var rest = await RestClient.SignInAsync(console);
        await Eventually.TrueAsync(
            "it is up", async () => (await rest.GetAsync("/api/v1/cluster")).GetProperty("status").ValueEquals("ok"));

        await WalkAsync(console, rest, (await rest.GetAsync("/api/v1/nodes")).Items().First().GetProperty("address").GetString()!);
    }

    [Fact]
    public async Task On_Valkey()
    {
        Chromium.SkipIfMissing();
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await using var console = await ConsoleProcess.StartAsync("--fleet", "redis", "--redis", cluster.A.Name, "--allow-moves");
        using var rest = await RestClient.SignInAsync(console);

        await WalkAsync(console, rest, cluster.A.Name);
    }

    private static async Task WalkAsync(ConsoleProcess console, RestClient rest, string address)
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync($"{address},abortConnect=false,asyncTimeout=60000");
        var keys = client.GetDatabase();
        await Eventually.TrueAsync("the keys are stored", async () => await Record.ExceptionAsync(() => FillAsync(keys)) is null);
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync(new() { BaseURL = console.SetupLink, ColorScheme = ColorScheme.Light });
        page.SetDefaultTimeout(BrowserPatience.Milliseconds);
        await page.APIRequest.PostAsync("/api/v1/session", new() { DataObject = new { name = "ops-1", password = "a long password 1" } });
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        var reading = ReadAsync(keys, pace);
        var segment = $"/api/v1/segments/{Slot.Of(Encoding.ASCII.GetBytes(HotKey)) / 16}";

        await FindCauseAsync(page);
        var source = (await rest.GetAsync(segment)).GetProperty("shard").ToString();
        await MoveAsync(page);

        pace.Dispose();
        await reading;
        Assert.NotEqual(source, (await rest.GetAsync(segment)).GetProperty("shard").ToString());
        Assert.Equal(Elements, await keys.ListLengthAsync(HotKey));
    }

    // At first the newest column shows the writes that filled the cluster, and the key has no name yet. A walk that follows those writes
    // ends in a shard without a dark cell, or in a segment without a hot slot, so it has to give up and start again.
    private static async Task FindCauseAsync(IPage page)
    {
        await Eventually.TrueAsync("the hottest row leads to the key", async () =>
        {
            await page.GotoAsync("/heatmap?range=5m");
            await ClickHottestAsync(page, "Shards");
            await ClickHottestAsync(page, "Segments");
            var row = await page.InnerTextAsync(".segment-drawer .hot-slots tbody tr", new() { Timeout = DeadEndMs });
            return row.Contains(HotKey, StringComparison.Ordinal);
        });
        await Expect(page.Locator(".segment-drawer .cause").First).ToContainTextAsync(HotKey);
        await Expect(page.Locator(".segment-drawer .hot-slots tbody tr").First).ToContainTextAsync(new Regex(@"[23]\d\d\skB"));
    }

    private static async Task ClickHottestAsync(IPage page, string rows)
    {
        await page.WaitForSelectorAsync($".heatmap[data-rows={rows}]", new() { Timeout = DeadEndMs });
        var found = await page.WaitForFunctionAsync(HottestRow, null, new() { PollingInterval = 500, Timeout = DeadEndMs });
        var y = await found.JsonValueAsync<int>();
        var cells = (await page.Locator("canvas.hm-cells").BoundingBoxAsync())!;
        await page.Mouse.ClickAsync(cells.X + cells.Width - 2, cells.Y + y);
    }

    private static async Task MoveAsync(IPage page)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Move to…" }).ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Propose plan" }).ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Approve", Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Approve 1" }).ClickAsync();
        await Expect(page.Locator("main .answer")).ToContainTextAsync("Moved");
    }

    private static async Task FillAsync(IDatabase keys)
    {
        await Task.WhenAll(Enumerable.Range(1, 2000).Select(user => keys.StringSetAsync($"user:{user}", "a name")));
        await keys.KeyDeleteAsync(HotKey);
        await keys.ListRightPushAsync(HotKey, [.. Enumerable.Repeat<RedisValue>(new string('v', 100), Elements)]);
    }

    // On a starved machine an election can fail a read. Other tests judge availability.
    private static async Task ReadAsync(IDatabase keys, PeriodicTimer pace)
    {
        while (await pace.WaitForNextTickAsync())
        {
            await Record.ExceptionAsync(() => Task.WhenAll(Enumerable.Range(0, 8).Select(_ => keys.ListRangeAsync(HotKey, 0, 99))));
        }
    }
}
