using System.Net.Http.Json;
using System.Text.Json;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd.FirstDay;

[Trait("Tier", "Slow")]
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
}
