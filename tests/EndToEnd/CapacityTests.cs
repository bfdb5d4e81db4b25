using System.Text.Json;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>
/// Five real nodes with one shard each: an overloaded source, three nodes that are each short of one resource, and a roomy one.
/// One test covers both subjects, because starting the cluster is most of its cost.
/// </summary>
[Trait("Tier", "Slow")]
public sealed class CapacityTests : IAsyncLifetime
{
    private const int SegmentCount = 64;
    private const double ComfortZone = 0.3;
    private const string Key = "the key of this test's cluster";

    private static readonly string[] Names = ["source", "roomy", "little-cpu", "little-ram", "slow-disk"];

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-");
    private readonly Dictionary<string, NodeProcess> nodes = [];
    private readonly AdminClient admin;
    private ConsoleProcess console = null!;
    private RestClient rest = null!;
    private ClusterState cluster = null!;

    public CapacityTests() => admin = new AdminClient(Key, () => nodes.Values.Where(n => n.IsRunning));

    public async ValueTask InitializeAsync()
    {
        var keyFile = Path.Combine(folder.FullName, "cluster.key");
        await File.WriteAllTextAsync(keyFile, Key);
        var ports = FreePorts.Take(4 * Names.Length).Chunk(4).ToList();
        console = await ConsoleProcess.StartAsync(
            new Dictionary<string, string> { ["SHARDCONSOLE_Intake__LiveSeconds"] = "3" },
            "--local-nodes", "0", "--seed-admin", $"127.0.0.1:{ports[0][3]}", "--cluster-key-file", keyFile);
        foreach (var (name, own) in Names.Zip(ports))
        {
            var data = Path.Combine(folder.FullName, name);
            nodes[name] = new NodeProcess(name, own, data,
            [
                .. NodeProcess.Flags(name, own, data), "--cluster-key-file", keyFile, "--segments", $"{SegmentCount}",
                "--control-plane", new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority),
                "--shards-per-node", "1", "--replication-factor", "1",
                "--cpu-millicores", name == "little-cpu" ? "1" : "8000",
                "--memory-bytes", name == "little-ram" ? "20000000" : "8000000000",
                name == "source" ? "--found" : "--seed", name == "source" ? $"{Names.Length}" : $"127.0.0.1:{ports[0][2]}",
            ]);

            // No node is told its disk's capacity.
            nodes[name].Start(name == "slow-disk" ? "append.before:sleep=300" : "");
        }

        rest = await RestClient.SignInAsync(console);
        await UntilAsync("all nodes serve", async () => (await Task.WhenAll(nodes.Values.Select(admin.IsHealthyAsync))).All(up => up));
        cluster = await admin.ClusterAsync(nodes["source"]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes.Values)
        {
            node.Dispose();
        }

        rest.Dispose();
        admin.Dispose();
        await console.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Cpu_memory_and_disk_each_decide_a_target_and_gossip_reports_a_migration_without_a_meta_quorum()
    {
        Assert.SkipWhen(new DriveInfo(folder.FullName).DriveFormat == "tmpfs", "The system counts no disk I/O on tmpfs.");
        await ThresholdIsDerivedAsync();
        await EachResourceDecidesAsync();
        await GossipOutlivesTheQuorumAsync();
    }

    private Task ThresholdIsDerivedAsync() => UntilAsync("the threshold is derived from the median node", async () =>
    {
        var settings = await rest.GetAsync("/api/v1/settings");
        var field = settings.GetProperty("fields").EnumerateArray().Single(f => Text(f, "name") == "thresholdMillicores");
        return settings.GetProperty("values").GetProperty("thresholdMillicores").GetDouble() == 6720
            && Text(field, "derivedFrom") is not null;
    });

    private async Task EachResourceDecidesAsync()
    {
        var keys = SegmentsOf("source").SelectMany(s => Keys.In(s, SegmentCount, 1, "hot")).ToList();
        var reads = keys.SelectMany(key => Enumerable.Repeat<string[]>(["GET", key], 100));
        var writes = keys.Select(key => new[] { "SET", key + "w", new string('v', 1000) });
        var large = Keys.In(SegmentsOf("slow-disk")[0], SegmentCount, 1, "large").Single();
        using var stop = new CancellationTokenSource();
        var load = Task.WhenAll(
            SendAsync("source", [.. reads], stop.Token),
            SendAsync("source", [.. writes], stop.Token),
            SendAsync("slow-disk", [["SET", large, new string('v', 1_500_000)]], stop.Token));
        await UntilAsync("the slow disk is measured", async () =>
            load.IsFaulted || (await admin.StateAsync(nodes["slow-disk"])).Status.Measured is { IsDiskEstimated: false });
        Assert.False(load.IsFaulted, $"{load.Exception}");

        // Each of the three gets nothing even as the only candidate, and beside it the roomy node gets everything.
        foreach (var (name, resource) in new[] { ("little-cpu", "cpu"), ("little-ram", "memory"), ("slow-disk", "disk") })
        {
            await UntilAsync($"{name} is short of {resource} alone, and its shard has room", async () =>
                (await ShortagesAsync(name)).SequenceEqual([resource]) && await LoadAsync(name) < 0.4 * await LoadAsync("source"));
            await PlanAsync([name], plan => plan.GetProperty("refused").GetArrayLength() > 0 && Targets(plan).Count == 0);
            Assert.Equal([ShardOf("roomy").ToString()], Targets(await PlanAsync([name, "roomy"], plan => Targets(plan).Count > 0)));
        }

        await stop.CancelAsync();
        await load;
    }

    private async Task GossipOutlivesTheQuorumAsync()
    {
        var segment = SegmentsOf("source")[0];
        using (var connection = await RespConnection.OpenAsync(nodes["source"].ClientPort))
        {
            // The copy takes two minutes at the limit below, and its progress advances every few seconds.
            var keys = Keys.In(segment, SegmentCount, 240, "fill").ToList();
            await connection.SendAsync(string.Concat(keys.Select(key => RespConnection.Encode("SET", key, new string('v', 100_000)))));
            foreach (var _ in keys)
            {
                Assert.False((await connection.ReceiveAsync()).IsError);
            }
        }

        await admin.LimitAsync(TestCluster.Patient with { NodeBytesPerSecond = 200_000, ClusterBytesPerSecond = 200_000 });
        var started = await admin.StartAsync("capacity", 1, segment, ShardOf("source"), ShardOf("roomy"));
        Assert.True(started.Accepted, started.Detail);
        await RowAsync("the meta leader reports the copy", row => Copied(row) > 0 && Age(row) is null);

        await Task.WhenAll(Names[2..].Select(name => nodes[name].KillAsync()));
        var first = await RowAsync("the status comes from gossip", row => Age(row) is not null);
        var later = await RowAsync("gossip brings newer progress", row => Age(row) is not null && Copied(row) > Copied(first));
        Assert.Equal("Shadowing", Text(later.GetProperty("status"), "phase"));

        using var http = new HttpClient { DefaultRequestHeaders = { { AdminRoutes.KeyHeader, Key } } };
        foreach (var name in Names[..2])
        {
            var route = $"http://127.0.0.1:{nodes[name].AdminPort}{GossipedMigrations.Route}";
            await UntilAsync($"{name} reports the migration", async () =>
                await http.GetFromJsonAsync<GossipedMigrations>(route) is { Migrations: [{ Phase: MigrationPhase.Shadowing } only] }
                && only.Id == started.MigrationId && only.CopiedBytes >= Copied(later));
        }
    }

    /// <summary>Plans for the source, with a threshold below its load, until the measurements have led to the expected plan.</summary>
    private async Task<JsonElement> PlanAsync(string[] candidates, Func<JsonElement, bool> isExpected)
    {
        JsonElement plan = default;
        var others = Names.Except(candidates).ToArray();
        var exclusion = new { name = "others", kind = "exclude", enabled = true, segments = Array.Empty<int>(), nodes = others };
        await UntilAsync($"a plan with the candidates {string.Join(", ", candidates)}", async () =>
        {
            await rest.PutAsync("/api/v1/settings", new
            {
                thresholdMillicores = Math.Max(1, 0.6 * await LoadAsync("source")),
                comfortZone = ComfortZone,
                minGainMinutes = 0,
                planAfterForecast = false,
                constraints = new[] { exclusion },
                reason = "test",
            });
            var made = await rest.PostAsync("/api/v1/plans", new { segments = SegmentsOf("source").Select(s => (int)s.Value) });
            plan = await rest.GetAsync($"/api/v1/plans/{Text(made, "id")}");
            return isExpected(plan);
        }, () => $"{plan}");
        return plan;
    }

    private async Task<double> LoadAsync(string name) => Number(
        (await rest.GetAsync("/api/v1/shards")).EnumerateArray().Single(s => Text(s, "id") == ShardOf(name).ToString()), "now") ?? 0;

    private async Task<IEnumerable<string?>> ShortagesAsync(string name) =>
        (await rest.GetAsync("/api/v1/nodes")).EnumerateArray().Single(n => Text(n, "name") == name).GetProperty("dimensions")
            .EnumerateArray().Where(d => Number(d, "now") > ComfortZone).Select(d => Text(d, "name"));

    private async Task<JsonElement> RowAsync(string what, Func<JsonElement, bool> condition)
    {
        JsonElement page = default;
        await UntilAsync(
            what, async () => (page = await rest.GetAsync("/api/v1/migrations")).GetProperty("items").EnumerateArray().Any(condition),
            () => $"{page}");
        return page.GetProperty("items")[0];
    }

    private async Task SendAsync(string name, string[][] commands, CancellationToken stop)
    {
        using var connection = await RespConnection.OpenAsync(nodes[name].ClientPort);
        var batch = string.Concat(commands.Select(RespConnection.Encode));
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(25));
        while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            await connection.SendAsync(batch);
            foreach (var _ in commands)
            {
                await connection.ReceiveAsync();
            }
        }
    }

    private ShardId ShardOf(string name) =>
        cluster.Map.Shards.Single(s => s.PreferredLeader == cluster.Members.Single(m => m.Name == name).Id).Id;

    private SegmentId[] SegmentsOf(string name) =>
        [.. Enumerable.Range(0, SegmentCount).Select(i => new SegmentId((ushort)i)).Where(s => cluster.Map.OwnerOf(s) == ShardOf(name))];

    private Task UntilAsync(string what, Func<Task<bool>> condition, Func<string>? last = null) => Eventually.TrueAsync(
        what, condition, () => $"{last?.Invoke()}\n{console.Output}\n{string.Join('\n', nodes.Values.Select(n => n.Output))}");

    private static string? Text(JsonElement element, string name) => element.GetProperty(name).GetString();

    private static double? Number(JsonElement element, string name) =>
        element.GetProperty(name) is { ValueKind: JsonValueKind.Number } number ? number.GetDouble() : null;

    private static List<string?> Targets(JsonElement plan) =>
        [.. plan.GetProperty("moves").EnumerateArray().Select(m => Text(m.GetProperty("move"), "to")).Distinct()];

    private static long Copied(JsonElement row) => row.GetProperty("status").GetProperty("copiedBytes").GetInt64();

    private static double? Age(JsonElement row) => Number(row, "gossipAgeSeconds");
}
