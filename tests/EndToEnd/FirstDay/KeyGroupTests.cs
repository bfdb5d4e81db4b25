using System.Text;
using System.Text.Json;
using Microsoft.Playwright;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.FirstDay;

/// <summary>Whose keys are hot, on a cluster that has just been seen.</summary>
[Trait("Tier", "Slow")]
public sealed class KeyGroupTests
{
    private const int HotSlot = 4128;
    private const string OwnNodeWords = @"(?i)segment|\bs-\d\d|millicore|sharding|shadowing|membership|\bleader";

    private static readonly string Hostile = $"{{<img src=x onerror=alert(1)>\u001b[2J{new string('A', 50_000)}}}";
    private static readonly string HotTag = EngineCluster.Key(HotSlot).Split(':')[0];
    private static readonly Dictionary<string, string> Quick = new Dictionary<string, string> { ["SHARDCONSOLE_Redis__PollMs"] = "1000" };

    [Fact]
    [Trait("Job", "Long")]
    public async Task The_console_names_the_hot_tag_in_the_operators_terms_and_shows_a_hostile_name_as_text()
    {
        Chromium.SkipIfMissing();
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        var owner = await cluster.OwnerOfAsync(Slot.Of(Encoding.UTF8.GetBytes(Hostile)));
        await owner.TryAsync("SET", Hostile, "v");
        await using var traffic = new SlotTraffic(cluster, new Dictionary<int, int> { [HotSlot] = 10 });
        await using var console = await ConsoleProcess.StartAsync(Quick, "--fleet", "redis", "--redis", cluster.A.Name);
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync(new() { ViewportSize = new() { Width = 1440, Height = 900 } });
        var site = new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority);
        page.SetDefaultTimeout((float)Eventually.Guard.TotalMilliseconds);
        await page.GotoAsync(console.SetupLink);
        await page.FillAsync("input[name=name]", "ops-1");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");

        (string Path, string Selector, string Text)[] pages =
        [
            ("", ".hot-slots tbody tr:first-child", HotTag), ("patterns", "#key-groups", @"{<img src=x onerror=alert(1)>\x1b[2JAAAA"),
            ($"heatmap?segment={HotSlot / 16}", ".hot-slots", HotTag), ("heatmap", ".hm-unit", "% of a primary"),
            ("clients", "#clients", cluster.A.Name), ("fleet", "table.nodes", cluster.A.Name), ("migrations", "main", "No migration"),
        ];
        foreach (var (path, selector, text) in pages)
        {
            await page.GotoAsync($"{site}/{path}");
            await page.Locator(selector, new() { HasTextString = text }).First.WaitForAsync();
            Assert.DoesNotMatch(OwnNodeWords, await page.InnerTextAsync("main"));
            Assert.Equal(0, await page.Locator("main img[src=x]").CountAsync());
        }

        Assert.DoesNotContain(HotTag, await (await page.APIRequest.GetAsync($"{site}/metrics")).TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_no_key_names_the_slots_are_listed_and_no_key_is_read()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await using var traffic = new SlotTraffic(cluster, new Dictionary<int, int> { [HotSlot] = 10 });
        await using var console = await ConsoleProcess.StartAsync(Quick, "--fleet", "redis", "--redis", cluster.A.Name, "--no-key-names");
        using var rest = await RestClient.SignInAsync(console);

        await FirstAsync(rest, "key-groups/slots", slot => $"{slot.GetProperty("slot")}" == $"{HotSlot}");
        await Eventually.TrueAsync(
            "it has polled often", async () => (await cluster.A.InfoAsync()).Part("cmdstat_cluster|slot-stats", "calls") > 8);

        var groups = await rest.GetAsync("/api/v1/key-groups");
        Assert.Empty(groups.Items());
        Assert.Contains("--no-key-names", groups.GetProperty("unknown").GetString(), StringComparison.Ordinal);
        Assert.Empty((await cluster.A.InfoAsync()).Commands.Intersect(["cluster|getkeysinslot", "scan", "randomkey", "monitor"]));
    }

    [Fact]
    [Trait("Job", "Long")]
    public async Task Our_nodes_give_tags_and_prefixes_too()
    {
        await using var console = await ConsoleProcess.StartAsync(
            new Dictionary<string, string> { [ConsoleProcess.Segments] = "64" }, "--local-nodes", "1");
        using var rest = await RestClient.SignInAsync(console);
        var port = int.Parse((await FirstAsync(rest, "nodes", _ => true)).GetProperty("address").GetString()!.Split(':')[^1], null);
        using var client = await RespConnection.OpenAsync(port);
        foreach (var key in (string[])["{tenant-3}:cart:1", "{tenant-3}:cart:2", "session:1"])
        {
            await Eventually.TrueAsync(
                "it is written", async () => !(await client.ExecuteAsync("SET", key, new string('v', 9000))).IsError);
        }

        var tag = await FirstAsync(rest, "key-groups?kind=tag", group => group.GetProperty("bytes").GetInt64() >= 18_000);

        Assert.Equal($"{{tenant-3}} {HotSlot} 2", $"{tag.GetProperty("name")} {tag.GetProperty("slot")} {tag.GetProperty("keys")}");
        await FirstAsync(rest, "key-groups?kind=prefix", group => group.GetProperty("name").ValueEquals("session:"));
    }

    private static async Task<JsonElement> FirstAsync(RestClient rest, string path, Func<JsonElement, bool> condition)
    {
        List<JsonElement> items = [];
        await Eventually.TrueAsync(
            $"{path} has the item", async () => (items = [.. (await rest.GetAsync($"/api/v1/{path}")).Items()]).Any(condition), () =>
                string.Join('\n', items));
        return items.First(condition);
    }
}
