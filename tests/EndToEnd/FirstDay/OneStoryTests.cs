using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd.FirstDay;

/// <summary>One overloaded cluster that is only watched, on every page, on the command line and in the metrics.</summary>
[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class OneStoryTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-story-");

    public void Dispose() => folder.Delete(recursive: true);

    // Alone, because the simulated week runs at low priority and starves beside other clusters.
    [Fact(DisableParallelization = true)]
    public async Task All_give_the_same_figures_after_the_forecast_has_changed_under_a_waiting_plan()
    {
        Chromium.SkipIfMissing();
        RunningProgram.SkipWithout("promtool");
        RunningProgram.SkipWithout("prometheus-redis-exporter");
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await using var traffic = new SlotTraffic(cluster, Enumerable.Range(0, 24).ToDictionary(i => 200 * i, _ => 1), loops: 1000);
        var environment = new Dictionary<string, string>
        {
            ["SHARDCONSOLE_Redis__PollMs"] = "1000",
            ["SHARDCONSOLE_WhatIf__MaxSeries"] = "32",
            ["SHARDCONSOLE_WhatIf__ForecastMinutes"] = "240",
        };
        await using var console = await ConsoleProcess.StartAsync(environment, "--fleet", "redis", "--redis", cluster.A.Name);
        using var rest = await RestClient.SignInAsync(console);
        var site = new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority);
        var key = $"{(await rest.PostAsync("/api/v1/tokens", new { name = "cli", role = "viewer", days = 1 })).GetProperty("secret")}";
        await ImportAsync(cluster, console);
        await WaitingPlanAsync(rest);
        var peak = TimeProvider.System.GetUtcNow().AddHours(4).ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
        await rest.PostAsync(
            "/api/v1/events", new { name = "sale", rule = $"once {peak}", minutes = 150, zone = "UTC", scope = "all", factor = 1.1 });
        await Eventually.TrueAsync("the event is forecast", async () =>
            (await rest.GetAsync("/api/v1/overview")).GetProperty("peakRatio") is { ValueKind: JsonValueKind.Number } ratio
            && ratio.GetDouble() > 1.15);

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync(new() { ViewportSize = new() { Width = 1440, Height = 900 } });
        page.SetDefaultTimeout((float)Eventually.Guard.TotalMilliseconds);
        await page.GotoAsync($"{site}/sign-in");
        await page.FillAsync("input[name=name]", "ops-1");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");
        await page.WaitForSelectorAsync("#would-have:has-text('would have prevented')");
        Assert.Matches(@"prevented [1-9]\d* of \d+\sminutes", await page.InnerTextAsync("#would-have"));
        Assert.Contains("Allow moves to run plan", await page.InnerTextAsync(".needs"), StringComparison.Ordinal);

        async Task<string> ReadAsync(string path, params string[] selectors)
        {
            await page.GotoAsync($"{site}/{path}");
            if (path.StartsWith("plans/", StringComparison.Ordinal))
            {
                await page.ClickAsync("#plan-details > summary");
            }

            return string.Join('\n', await Task.WhenAll(selectors.Select(selector => page.InnerTextAsync(selector))));
        }

        async Task<string> RunAsync(params string[] command)
        {
            using var program = new RunningProgram(
                folder.FullName, ["dotnet", ConsoleProcess.Program, .. command, "--url", site], [new("SHARDCONSOLE_KEY", key)]);
            return await program.WaitForExitAsync() == 0 ? program.Output : throw new InvalidOperationException(program.Output);
        }

        // A forecast can arrive between two pages, so the walk is repeated. A figure of an older forecast would never agree.
        List<(string Figure, string Where, string Value)> read = [];
        await Eventually.TrueAsync("all figures agree", async () =>
        {
            var plan = await WaitingPlanAsync(rest);
            var overview = await ReadAsync("", "[data-figure=peak]", "[data-figure=after]", ".needs");
            var card = await ReadAsync($"plans/{plan}", ".reason-figures tbody", "#benefit", ".outcome");
            var capacity = await ReadAsync("capacity", "#until-rebalanced");
            var (shown, advice) = (await RunAsync("plans", "show", plan), await RunAsync("capacity"));
            var metrics = await (await page.APIRequest.GetAsync($"{site}/metrics")).TextAsync();
            var ratio = Find(metrics, $@"server_predicted_cpu_ratio\{{[^}}]*{cluster.A.Name}[^}}]*\}} (\S+)");
            const string Time = @"\d+ h \d+ min|\d+ min";
            read =
            [
                ("peak", "overview", Find(overview, @"^(\d+) %")), ("peak", "plan", Find(card, @"peak\s+(\d+) %")),
                ("peak", "capacity", Find(capacity, @"reaches (\d+) %")), ("peak", "plans show", Find(shown, @"(\d+) % ->")),
                ("peak", "capacity command", Find(advice, @"Without that, \S+ reaches (\d+) %")),
                ("peak", "metric", $"{100 * double.Parse(ratio, CultureInfo.InvariantCulture):0}"),
                ("with the plan", "overview", Find(overview, @"\n(\d+) %")), ("with the plan", "plan", Find(card, @"%\s+(\d+) %")),
                ("with the plan", "plans show", Find(shown, @"% -> (\d+) %")),
                ("time", "plan", Find(card, $@"({Time})\s+→")),
                ("time", "alternatives", Find(card, $@"\nTime over any limit\s+({Time})")),
                ("time", "plans show", Find(shown, $"({Time}) ->")),
            ];

            // The overview names the time only if the plan shortens it. A plan stays although the forecast has slightly outgrown it.
            if (overview.Contains("over limit:", StringComparison.Ordinal))
            {
                read.Add(("time", "overview", Find(overview, $"over limit: ({Time})")));
            }

            return read.GroupBy(figure => figure.Figure).All(same => same.All(figure => figure.Value == same.First().Value));
        }, () => string.Join('\n', read));
    }

    private static string Find(string text, string pattern) =>
        Regex.Match(Regex.Replace(text, "[\u00A0\u202F]", " "), pattern) is { Success: true } match ? match.Groups[1].Value
            : throw new InvalidOperationException($"{pattern} is not in:\n{text}");

    private static Task<string> WaitingPlanAsync(RestClient rest) => Eventually.ValueAsync("a plan waits", async () =>
        (await rest.GetAsync("/api/v1/plans")).Items().Where(plan => plan.GetProperty("state").ValueEquals("Proposed"))
            .Select(plan => plan.GetProperty("id").GetString()).FirstOrDefault());

    // The first primary peaks every day, four hours from now. A nearer peak can get a plan that covers only its first minutes.
    private async Task ImportAsync(EngineCluster cluster, ConsoleProcess console)
    {
        await Backfill.WriteAsync(
            folder.FullName, cluster.Servers, [], 4, (server, _, ago) =>
                server == cluster.A && ago % 86_400 / 3600 is 18 or 19 ? 1.07 : 0.015);
        var address = $"127.0.0.1:{FreePorts.Take(1)[0]}";
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "prometheus.yml"), "{}");
        using var prometheus = new RunningProgram(
            folder.FullName, ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", $"--web.listen-address={address}"]);
        await prometheus.UntilAsync("the history is imported", async () =>
        {
            using var import = new RunningProgram(folder.FullName, [
                "dotnet", ConsoleProcess.Program, "import", "--data", console.Folder, "--prometheus", $"http://{address}",
                "--selector", "{job=\"valkey\"}"]);
            return await import.WaitForExitAsync() == 0;
        });
    }
}
