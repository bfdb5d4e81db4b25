using System.Text.Json;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd.FirstDay;

/// <summary>From redis_exporter's series in a real Prometheus, behind TLS and a password, to a forecast and a capacity answer.</summary>
[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class PrometheusImportTests : IDisposable
{
    private const string Password = "prometheus-secret", PasswordHash = "$2b$04$oA8T4Bq8CdQD0OC92.eGGOG7BNvxrvLgZTnEfjMMKDg2yhaIky7MC";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-prometheus-");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task The_history_of_each_shard_gives_a_forecast_at_once()
    {
        RunningProgram.SkipWithout("promtool");
        RunningProgram.SkipWithout("prometheus-redis-exporter");
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        var replica = await cluster.AddReplicaAsync(cluster.A);
        await using var traffic = new SlotTraffic(cluster, Enumerable.Range(0, 24).ToDictionary(i => 200 * i, _ => 1));
        await using var console = await ConsoleProcess.StartAsync(
            new Dictionary<string, string> { ["SHARDCONSOLE_Redis__PollMs"] = "1000" },
            "--fleet", "redis", "--redis", cluster.A.Name);
        using var rest = await RestClient.SignInAsync(console);
        var receiver = $"http://127.0.0.1:{FreePorts.Take(1)[0]}";
        await rest.PostAsync("/api/v1/webhooks", new { name = "w", url = receiver, events = (string[])["capacity-short"] });

        // A's shard peaks every day, two hours from now.
        await Backfill.WriteAsync(folder.FullName, cluster.Servers, [cluster.A, replica], 4, (server, isPrimary, ago) =>
            !isPrimary ? 0.01 : server != cluster.B && server != cluster.C && ago % 86_400 / 3600 is 20 or 21 ? 2.4 : 0.1);
        var url = $"https://127.0.0.1:{FreePorts.Take(1)[0]}";
        using var prometheus = await StartPrometheusAsync(url);
        async Task<(int, string)> ImportAsync(params string[] flags)
        {
            using var import = new RunningProgram(folder.FullName, [
                "dotnet", ConsoleProcess.Program, "import", "--data", console.Folder, "--prometheus", url, "--selector", "{job=\"valkey\"}",
                .. flags]);
            return (await import.WaitForExitAsync(), import.Output.Replace(url[8..], "HOST", StringComparison.Ordinal));
        }

        string[] signIn = ["--prometheus-ca", "ca.pem", "--prometheus-user", "ann", "--prometheus-password-file", "password"];
        var tried = (Exit: 1, Output: "");
        await Eventually.TrueAsync(
            "load is stored", async () => (tried = await ImportAsync([.. signIn, "--dry-run"])).Exit == 0, () => tried.Output);
        Assert.Matches("^\\(1, TLS to Prometheus at HOST failed: .*Nothing was imported.\\)$", $"{await ImportAsync()}");
        Assert.Matches("^\\(1, Prometheus at HOST answered 401\\..*\\)$", $"{await ImportAsync("--prometheus-ca", "ca.pem")}");
        var ca = await File.ReadAllTextAsync(Path.Combine(folder.FullName, "ca.pem"));
        var preview = await rest.PostAsync(
            "/api/v1/query-logs/prometheus?dryRun=true", new { url, selector = "{job=\"valkey\"}", user = "ann", password = Password, ca });
        var shard = preview.GetProperty("shards").EnumerateArray().Single(s => s.GetProperty("primary").GetString() == cluster.A.Name);
        Assert.Equal("""["exporter-0","exporter-3"]""", shard.GetProperty("series").GetRawText());
        Assert.InRange(shard.GetProperty("meanMillicores").GetDouble(), 280, 305);
        Assert.Empty((await rest.GetAsync("/api/v1/query-logs")).Items());

        var (exit, output) = await ImportAsync(signIn);

        Assert.True(exit == 0 && output.Contains("Imported 4 days of 3 shards", StringComparison.Ordinal), output);
        await UntilAsync(rest, "/api/v1/shards", "the peak is forecast", shards => shards.Items().Count(s =>
            s.GetProperty("peak") is { ValueKind: JsonValueKind.Number } peak && peak.GetDouble() > 2000) == 1);
        await UntilAsync(rest, "/api/v1/capacity", "more primaries are needed", report =>
            report.GetProperty("historyEstimated").ValueKind == JsonValueKind.String
            && report.GetProperty("needed").Items().Any(hour => hour.GetProperty("primaries").GetInt32() > 3));
        var stored = Directory.EnumerateFiles(console.Folder, "*.db*").Select(File.ReadAllText).ToList();
        Assert.NotEmpty(stored);
        Assert.DoesNotContain(stored.Append(console.Output + output), text => text.Contains(Password, StringComparison.Ordinal));
        await UntilAsync(rest, "/api/v1/webhooks/1/deliveries", "the shortage is announced", deliveries => deliveries.Items().Any());
    }

    [Fact]
    public async Task With_io_threads_active_time_counts_and_what_cannot_be_right_is_flagged()
    {
        RunningProgram.SkipWithout("promtool");
        RunningProgram.SkipWithout("prometheus-redis-exporter");
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, ["io-threads 2"]);
        await using var console = await ConsoleProcess.StartAsync(
            new Dictionary<string, string> { ["SHARDCONSOLE_Redis__PollMs"] = "1000" },
            "--fleet", "redis", "--redis", cluster.A.Name, "--node-cpu", "800");
        await Backfill.WriteAsync(folder.FullName, cluster.Servers, [], 2, (_, _, _) => 0.92, (cluster.A, 0.2), (cluster.B, 0.04));
        var url = $"https://127.0.0.1:{FreePorts.Take(1)[0]}";
        using var prometheus = await StartPrometheusAsync(url);

        var output = await Eventually.ValueAsync("load is stored", async () =>
        {
            using var import = new RunningProgram(folder.FullName, [
                "dotnet", ConsoleProcess.Program, "import", "--data", console.Folder, "--prometheus", url, "--selector", "job=\"valkey\"",
                "--prometheus-ca", "ca.pem", "--prometheus-user", "ann", "--prometheus-password-file", "password", "--dry-run"]);
            return await import.WaitForExitAsync() == 0 ? import.Output : null;
        });

        Assert.Matches($@"{cluster.A.Name}\s+25\s%", output);
        Assert.Contains("the CPU time of exporter-2 can overstate its load", output, StringComparison.Ordinal);
        Assert.Contains("in the same minutes in which ShardConsole measured", output, StringComparison.Ordinal);
    }

    private static Task UntilAsync(RestClient rest, string path, string what, Func<JsonElement, bool> condition)
    {
        JsonElement last = default;
        return Eventually.TrueAsync(what, async () => condition(last = await rest.GetAsync(path)), () => $"{last}");
    }

    private async Task<RunningProgram> StartPrometheusAsync(string url)
    {
        string At(string name) => Path.Combine(folder.FullName, name);
        using var authority = new TestAuthority(TimeProvider.System.GetUtcNow());
        authority.Issue("CN=127.0.0.1", At("server.pem"), At("server.key"));
        await File.WriteAllTextAsync(At("ca.pem"), $"{authority.RootPem}\n{authority.IntermediatePem}");
        await File.WriteAllTextAsync(At("password"), $"{Password}\n");
        await File.WriteAllTextAsync(At("prometheus.yml"), "{}");
        await File.WriteAllTextAsync(
            At("web.yml"),
            $"tls_server_config: {{cert_file: server.pem, key_file: server.key}}\nbasic_auth_users: {{ann: '{PasswordHash}'}}");
        var prometheus = new RunningProgram(folder.FullName, [
            "prometheus", "--config.file=prometheus.yml", "--web.config.file=web.yml", "--storage.tsdb.path=data",
            $"--web.listen-address={url[8..]}"]);
        await prometheus.UntilAsync(
            "it is ready", () => Task.FromResult(prometheus.Output.Contains("ready to receive", StringComparison.Ordinal)));
        return prometheus;
    }
}
