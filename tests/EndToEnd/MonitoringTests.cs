using System.Net;
using System.Text.Json;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd;

/// <summary>What real processes tell an operator while a disk fills and the quorum is lost.</summary>
[Trait("Tier", "Slow")]
public sealed class MonitoringTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-monitoring-");
    private readonly HttpClient http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false });

    public void Dispose()
    {
        http.Dispose();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task The_alert_rules_pass_their_tests()
    {
        RunningProgram.SkipWithout("promtool");
        var monitoring = Path.Combine(Checkout.Root, "deploy", "monitoring");

        Assert.Contains("SUCCESS", await RunningProgram.RunAsync(monitoring, "promtool", "check", "config", "prometheus.yaml"));
        Assert.Contains("SUCCESS", await RunningProgram.RunAsync(monitoring, "promtool", "test", "rules", "alerts.test.yaml"));
        Assert.Contains("SUCCESS", await RunningProgram.RunAsync(monitoring, "promtool", "test", "rules", "valkey-alerts.test.yaml"));
    }

    [Fact]
    public async Task A_full_disk_and_a_lost_quorum_show_in_status_health_metrics_and_logs()
    {
        RunningProgram.SkipWithout("promtool");
        await using var cluster = await TestCluster.StartAsync(3);
        var keyFile = Path.Combine(folder.FullName, "cluster.key");
        await File.WriteAllTextAsync(keyFile, cluster.Key);
        await using var console = await ConsoleProcess.StartAsync(
            "--local-nodes", "0", "--seed-admin", $"127.0.0.1:{cluster.Nodes[0].AdminPort}", "--cluster-key-file", keyFile);
        using var rest = await RestClient.SignInAsync(console);
        var site = new Uri(console.SetupLink);
        Task UntilAsync(string what, Func<Task<bool>> condition) =>
            Eventually.TrueAsync(what, condition, () => console.Output + cluster.Output);
        Task LogsAsync(Func<string> log, string text) => UntilAsync($"a log says {text}", () => Task.FromResult(log().Contains(text)));
        async Task<JsonElement> StatusAsync(string expected)
        {
            JsonElement summary = default;
            await UntilAsync(
                $"the status is {expected}", async () => Describe(summary = await rest.GetAsync("/api/v1/cluster")) == expected);
            return summary;
        }

        await StatusAsync("ok 0/0/0");
        var metrics = new Uri(site, "/metrics");
        await UntilAsync(
            "a job has run", async () => (await http.GetStringAsync(metrics)).Contains("{name=\"forecast\",result=\"success\"} "));
        Assert.Empty(await LintAsync(metrics));
        Assert.Empty(await LintAsync(At(cluster.Nodes[0], AdminRoutes.Metrics)));

        var full = cluster.Nodes[1];
        await full.TerminateAsync();
        full.Start("append.before@1-:full");
        await LogsAsync(() => full.Output, "Disk full. The disk of");
        await UntilAsync("the console names the disk", async () => (await StatusAsync("degraded 0/0/6")).GetProperty("alerts").ToString()
            .Contains("Disk full on n2"));
        Assert.Contains("is full", await UnhealthyAsync(full));
        using (var client = await RespConnection.OpenAsync(full.ClientPort))
        {
            Assert.Contains("aof_last_write_status:err", (await client.ExecuteAsync("INFO", "persistence")).Text);
        }

        await full.KillAsync();
        full.Start();
        await StatusAsync("ok 0/0/0");

        var leader = await cluster.MetaLeaderAsync();
        var survivor = cluster.Nodes.First(node => node != leader);
        var stopped = cluster.Nodes.Where(node => node != survivor).ToList();
        stopped.ForEach(cluster.Pause);
        var down = await StatusAsync("down 2/6/0");
        Assert.Equal((false, ""), (down.GetProperty("reachable").GetBoolean(), down.GetProperty("metaLeader").GetString()));
        await LogsAsync(() => console.Output, "Cluster status is down. 6 of 6 shards are unavailable.");
        await LogsAsync(() => survivor.Output, "No quorum. No leader for");
        Assert.StartsWith("No leader for", await UnhealthyAsync(survivor));
        var nodes = await rest.GetAsync("/api/v1/nodes");
        Assert.All(nodes.EnumerateArray(), node => Assert.Empty(node.GetProperty("leads").EnumerateArray()));
        Assert.Equal("ok", await http.GetStringAsync(At(survivor, AdminRoutes.Live)));
        Assert.Equal("ok", await http.GetStringAsync(new Uri(site, "/health")));

        stopped.ForEach(cluster.Resume);
        await StatusAsync("ok 0/0/0");
        await cluster.WaitUntilServingAsync();
        await UntilAsync(
            "elections are counted", async () => await cluster.Admin.MetricAsync(survivor, "shardconsole_raft_elections_total") > 0);
    }

    private static Uri At(NodeProcess node, string path) => new($"http://127.0.0.1:{node.AdminPort}{path}");

    /// <summary>"status nodes down/shards unavailable/shards under-replicated".</summary>
    private static string Describe(JsonElement summary) =>
        $"{summary.GetProperty("status")} {summary.GetProperty("nodesDown")}/{summary.GetProperty("shardsUnavailable")}"
        + $"/{summary.GetProperty("shardsUnderReplicated")}";

    private async Task<string> UnhealthyAsync(NodeProcess node)
    {
        using var response = await http.GetAsync(At(node, AdminRoutes.Health));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        return await response.Content.ReadAsStringAsync();
    }

    /// <summary>The first word of each complaint of promtool: the name of a metric.</summary>
    private async Task<IEnumerable<string>> LintAsync(Uri metrics)
    {
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "metrics"), await http.GetStringAsync(metrics));
        var complaints = await RunningProgram.RunAsync(folder.FullName, "sh", "-c", "promtool check metrics < metrics || [ $? = 3 ]");
        return complaints.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0]).Distinct();
    }
}
