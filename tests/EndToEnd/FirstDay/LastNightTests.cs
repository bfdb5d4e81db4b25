using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.FirstDay;

/// <summary>A user who only watches follows a message's link after the overload has ended and the control plane was killed.</summary>
[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class LastNightTests
{
    private const int HotSlot = 200;

    private readonly ConcurrentQueue<JsonElement> messages = [];

    [Fact]
    public async Task The_link_of_a_message_leads_to_the_server_the_time_and_the_cause()
    {
        Chromium.SkipIfMissing();
        await using var receiver = await ReceiveAsync();
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await cluster.FillAsync([HotSlot]);
        await using var console = await ConsoleProcess.StartAsync("--fleet", "redis", "--redis", cluster.A.Name);
        using var rest = await RestClient.SignInAsync(console);
        var site = new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority);
        await rest.PostAsync("/api/v1/webhooks", new { name = "ops", url = receiver.Urls.First(), events = (string[])["incident"] });

        // A small stated limit makes an overload that costs the test little CPU.
        var began = TimeProvider.System.GetUtcNow();
        JsonElement overload;
        await using (new SlotTraffic(cluster, new Dictionary<int, int> { [HotSlot] = 10 }))
        {
            await rest.PutAsync("/api/v1/settings", new { servers = new[] { new { name = cluster.A.Name, cpuMillicores = 5 } } });
            overload = await MessageAsync("saturated", console);
        }

        await Eventually.TrueAsync("the delivery is stored", async () =>
            (await rest.GetAsync("/api/v1/webhooks")).Items().Single().GetProperty("last").GetProperty("state").ValueEquals("delivered"));
        await rest.PutAsync("/api/v1/settings", new { servers = Array.Empty<object>() });
        await console.KillAndStartAsync();

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync(new() { TimezoneId = "UTC" });
        page.SetDefaultTimeout((float)Eventually.Guard.TotalMilliseconds);
        await page.GotoAsync($"{site}{overload.GetProperty("link")}");
        await page.FillAsync("input[name=name]", "ops-1");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");
        await page.WaitForSelectorAsync(".history-charts canvas");

        var report = await rest.GetAsync($"/api/v1/incidents/{overload.GetProperty("incidentId")}");
        var since = report.GetProperty("incident").GetProperty("since").GetDateTimeOffset();
        var tag = EngineCluster.Key(HotSlot).Split(':')[0];
        Assert.InRange(since, began, overload.GetProperty("at").GetDateTimeOffset());
        Assert.Contains(since.ToString("HH:mm", CultureInfo.InvariantCulture), await page.InnerTextAsync("#incident-time"));
        Assert.Contains($"CPU of {cluster.A.Name}", await page.TextContentAsync("#rose"));
        Assert.Contains(tag, await page.InnerTextAsync("#why"));
        await page.GotoAsync($"{site}/?at={since.AddSeconds(90).UtcDateTime:s}Z");
        Assert.Contains(tag, await page.InnerTextAsync($"#past-servers tr:has-text('{cluster.A.Name}')"));

        await cluster.A.KillAsync();
        await cluster.A.StartAsync();
        var loss = await MessageAsync("data-lost", console);
        await page.GotoAsync($"{site}{loss.GetProperty("link")}");
        Assert.Contains("restarted empty", await page.InnerTextAsync("#incident"));

        // The restart repeats no message. A plan that began to wait after the first one is announced in a second.
        var sent = messages.Where(message => Is(message, "saturated")).DistinctBy(message => $"{message.GetProperty("id")}");
        Assert.Distinct(sent.Select(message => $"{message.GetProperty("detail")}".Contains("is ready", StringComparison.Ordinal)));
    }

    private static bool Is(JsonElement message, string condition) => message.GetProperty("condition").ValueEquals(condition);

    private async Task<JsonElement> MessageAsync(string condition, ConsoleProcess console)
    {
        await Eventually.TrueAsync(condition, () => Task.FromResult(messages.Any(m => Is(m, condition))), () => console.Output);
        return messages.First(message => Is(message, condition));
    }

    private async Task<WebApplication> ReceiveAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var receiver = builder.Build();
        receiver.MapPost("/", (JsonElement body) => messages.Enqueue(body));
        await receiver.StartAsync();
        return receiver;
    }
}
