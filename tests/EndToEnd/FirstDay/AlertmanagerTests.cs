using System.Net;
using System.Text.Json;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd.FirstDay;

[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class AlertmanagerTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-alertmanager-");
    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose()
    {
        http.Dispose();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_killed_primary_fires_an_alert_and_its_return_resolves_it()
    {
        RunningProgram.SkipWithout("prometheus-alertmanager");
        var address = $"127.0.0.1:{FreePorts.Take(1)[0]}";
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "config.yml"), "{route: {receiver: none}, receivers: [{name: none}]}");
        using var alertmanager = new RunningProgram(folder.FullName, [
            "prometheus-alertmanager", "--config.file=config.yml", "--storage.path=data", "--cluster.listen-address=",
            $"--web.listen-address={address}"]);
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await using var console = await ConsoleProcess.StartAsync(
            new Dictionary<string, string> { ["SHARDCONSOLE_Redis__PollMs"] = "1000" }, "--fleet", "redis", "--redis", cluster.A.Name,
            "--name", "shop");
        using var rest = await RestClient.SignInAsync(console);
        await rest.PostAsync("/api/v1/webhooks",
            new { name = "am", url = $"http://{address}", form = "alertmanager", events = (string[])["cluster-status"] });
        var site = new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority);
        var series = $"shardconsole_server_cpu_ratio{{cluster=\"shop\",server=\"{cluster.B.Name}\",role=\"primary\"}}";
        await alertmanager.UntilAsync("the servers are metrics", async () => (await http.GetStringAsync(new Uri($"{site}/metrics")))
            .Contains(series, StringComparison.Ordinal));
        JsonElement[] alerts = [];
        Task UntilAsync(string what, Func<bool> condition) => alertmanager.UntilAsync(
            what, async () =>
                (alerts = (await http.GetFromJsonAsync<JsonElement[]>($"http://{address}/api/v2/alerts"))!) is { } && condition());

        await cluster.B.KillAsync();
        await UntilAsync(
            "the outage fires", () => alerts is [var only] && only.GetProperty("labels").GetProperty("severity").ValueEquals("critical"));

        Assert.Equal($"shop {site}/", $"{alerts[0].GetProperty("labels").GetProperty("cluster")} {alerts[0].GetProperty("generatorURL")}");
        Assert.Contains(
            cluster.B.Name, alerts[0].GetProperty("annotations").GetProperty("description").GetString(), StringComparison.Ordinal);

        await cluster.B.StartAsync();
        await UntilAsync("it is resolved", () => alerts.Length == 0);
    }

    [Fact]
    public async Task A_second_outage_in_an_open_incident_reaches_the_receiver()
    {
        RunningProgram.SkipWithout("prometheus-alertmanager");
        var ports = FreePorts.Take(2);
        using var receiver = new HttpListener { Prefixes = { $"http://127.0.0.1:{ports[1]}/" } };
        receiver.Start();
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "config.yml"), $$"""
            route: {receiver: pager, group_wait: 1s, group_interval: 1s}
            receivers: [{name: pager, webhook_configs: [{url: "{{receiver.Prefixes.Single()}}", send_resolved: false}]}]
            """);
        using var alertmanager = new RunningProgram(folder.FullName, [
            "prometheus-alertmanager", "--config.file=config.yml", "--storage.path=data", "--cluster.listen-address=",
            $"--web.listen-address=127.0.0.1:{ports[0]}"]);
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await using var console = await ConsoleProcess.StartAsync(
            new Dictionary<string, string> { ["SHARDCONSOLE_Redis__PollMs"] = "1000" }, "--fleet", "redis", "--redis", cluster.A.Name);
        using var rest = await RestClient.SignInAsync(console);
        await rest.PostAsync("/api/v1/webhooks",
            new { name = "am", url = $"http://127.0.0.1:{ports[0]}", form = "alertmanager", events = (string[])["incident"] });

        foreach (var server in new[] { cluster.B, cluster.C })
        {
            await server.KillAsync();
            await NotifiedAsync(receiver, $"server-down {server.Name}").WaitAsync(TimeSpan.FromMinutes(5));
        }
    }

    private static async Task NotifiedAsync(HttpListener receiver, string expected)
    {
        while (true)
        {
            var request = await receiver.GetContextAsync();
            var message = await JsonSerializer.DeserializeAsync<JsonElement>(request.Request.InputStream);
            request.Response.Close();
            var alerts = message.GetProperty("alerts").EnumerateArray()
                .Select(alert => alert.GetProperty("labels").Deserialize<Dictionary<string, string>>()!);
            if (alerts.Any(labels => $"{labels["condition"]} {labels.GetValueOrDefault("server")}" == expected))
            {
                return;
            }
        }
    }
}
