using System.Diagnostics;
using System.Globalization;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Fleets;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Backups;

/// <summary>The commands as an operator runs them, against real nodes and a real Redis server.</summary>
[Trait("Tier", "Slow")]
public sealed class BackupTests : IAsyncLifetime
{
    private const string ExpiresAt = "4102444800123";

    // No class fixture: that would run from the start of the suite until this test has its turn.
    private readonly Source source = new();

    private readonly Dictionary<string, string> fixedKeys = Enumerable.Range(0, 3000).Select(i => KeyValuePair.Create($"key:{i}", $"{i}"))
        .Concat([new("", "empty key"), new("empty value", ""), new("\0\r\n\u00ff", "\u00fe\r\n\0"), new("large", new string('v', 3 << 20))])
        .ToDictionary();

    public ValueTask InitializeAsync() => source.InitializeAsync();

    public ValueTask DisposeAsync() => source.DisposeAsync();

    [Fact]
    public async Task A_backup_taken_under_load_and_migrations_restores_into_a_smaller_cluster_and_exports_into_Redis()
    {
        await using var redis = new EngineServer(Engine.Redis7, "cluster-enabled no");
        var move = await SegmentMove.PickAsync(source.Cluster, otherLeader: true);
        var map = await source.Cluster.MapAsync();
        var counters = Enumerable.Range(0, map.SegmentCount).Select(s => new SegmentId((ushort)s))
            .Where(s => map.OwnerOf(s) == move.From && s != move.Segment).Take(12)
            .Select(s => Keys.In(s, map.SegmentCount, 1, "counter").Single()).ToList();
        move.Keys(100, "moving").ToList().ForEach(key => fixedKeys[key] = key);
        await FillAsync();

        using var stop = new CancellationTokenSource();
        var (rounds, moves) = (0, 0);
        var load = Task.WhenAll(CountAsync(counters, () => rounds++, stop.Token), MoveBackAndForthAsync(move, () => moves++, stop.Token));
        await Eventually.TrueAsync("the load runs", () => Task.FromResult(load.IsCompleted || (rounds > 0 && moves > 0)));
        var (acknowledged, file) = (rounds, Path.Combine(source.Scratch, "backup"));
        var saved = await ShellAsync("shardconsole backup \"$1\"", file);
        await stop.CancelAsync();
        await load;
        var total = fixedKeys.Count + counters.Count;
        Assert.StartsWith($"Saved {total} keys (300 with an expiry)", saved);

        await using var target = await TestCluster.StartAsync(2, null, 1, "--segments", "64");
        using var restored = ClientOf(target);
        var restore = $"shardconsole restore \"$1\" --redis 127.0.0.1:{target.Nodes[0].ClientPort}";
        Assert.Contains($"Restored {total} keys.", await ShellAsync(restore, file));
        await AssertFixedKeysAsync(target);
        Assert.Contains("The target is not empty", await ShellAsync($"! {restore}", file));

        // The counters are in one shard and rise in turn, so at any one moment the first few are one ahead of the rest.
        var counts = new List<int>();
        foreach (var counter in counters)
        {
            counts.Add(int.Parse((await restored.RepeatAsync("GET", counter)).Text!, CultureInfo.InvariantCulture));
        }

        Assert.Equal(counts.OrderDescending(), counts);
        Assert.InRange(counts[^1], Math.Max(acknowledged, counts[0] - 1), counts[0]);

        await redis.StartAsync();
        var export = $"shardconsole export \"$1\" | redis-cli -h 127.0.0.1 -p {redis.Port} --pipe";
        Assert.Contains($"errors: 0, replies: {total}", await ShellAsync(export, file));
        await AssertRedisAsync(redis, total);

        // With two replicas, both have every acknowledged write, but the stored commit index does not cover the last one.
        fixedKeys["last"] = "write";
        Assert.Equal("OK", (await restored.RepeatAsync("SET", "last", "write")).Text);
        await Task.WhenAll(target.Nodes.Select(node => node.KillAsync()));
        await redis.RunAsync("FLUSHALL");
        Assert.Contains($"Exported {total + 1} keys from 64 of 64 segments.", await ShellAsync(export, target.Nodes[1].Folder));
        await AssertRedisAsync(redis, total + 1);
    }

    private static ShardedClient ClientOf(TestCluster cluster) => new([.. cluster.Nodes.Select(node => node.ClientPort)]);

    private static bool Expires(string key) => key.StartsWith("key:", StringComparison.Ordinal) && key.EndsWith('7');

    private Task ForEachKeyAsync(TestCluster cluster, Func<ShardedClient, string, string, Task> action) =>
        Task.WhenAll(fixedKeys.Chunk(100).Select(async keys =>
        {
            using var client = ClientOf(cluster);
            foreach (var (key, value) in keys)
            {
                await action(client, key, value);
            }
        }));

    private Task FillAsync() => ForEachKeyAsync(source.Cluster, async (client, key, value) =>
        Assert.Equal("OK", (await client.RepeatAsync(Expires(key) ? ["SET", key, value, "PXAT", ExpiresAt] : ["SET", key, value])).Text));

    private Task AssertFixedKeysAsync(TestCluster cluster) =>
        ForEachKeyAsync(cluster, (client, key, value) => AssertKeyAsync(client.RepeatAsync, key, value));

    private static async Task AssertKeyAsync(Func<string[], Task<RespReply>> execute, string key, string value)
    {
        Assert.Equal(value, (await execute(["GET", key])).Text);
        Assert.Equal(Expires(key) ? ExpiresAt : "-1", (await execute(["PEXPIRETIME", key])).Text);
    }

    private async Task AssertRedisAsync(EngineServer redis, int total)
    {
        using var connection = await redis.ConnectAsync();
        Assert.Equal($"{total}", (await connection.ExecuteAsync("DBSIZE")).Text);
        foreach (var (key, value) in fixedKeys)
        {
            await AssertKeyAsync(connection.ExecuteAsync, key, value);
        }
    }

    private async Task CountAsync(List<string> counters, Action roundDone, CancellationToken stop)
    {
        using var client = ClientOf(source.Cluster);
        for (var round = 1; !stop.IsCancellationRequested; round++)
        {
            foreach (var counter in counters)
            {
                Assert.Equal("OK", (await client.RepeatAsync("SET", counter, $"{round}")).Text);
            }

            roundDone();
        }
    }

    private async Task MoveBackAndForthAsync(SegmentMove move, Action moved, CancellationToken stop)
    {
        var cluster = source.Cluster;
        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0 });
        for (var (number, from, to) = (1, move.From, move.To); !stop.IsCancellationRequested; number++)
        {
            var started = await cluster.Admin.StartAsync("backup", number, move.Segment, from, to);
            Assert.True(started.Accepted, started.Detail);
            if ((await cluster.WaitForMigrationAsync(started.MigrationId, "ends", m => m.Phase.IsEnded())).Phase == MigrationPhase.Done)
            {
                (from, to) = (to, from);
                moved();
            }
        }
    }

    /// <summary>Runs a command line that has to succeed, and returns both outputs.</summary>
    private async Task<string> ShellAsync(string line, string argument)
    {
        var script = $"set -o pipefail; shardconsole() {{ \"${{DOTNET_HOST_PATH:-dotnet}}\" \"$PROGRAM\" \"$@\"; }}; exec 2>&1; {line}";
        var start = new ProcessStartInfo("bash", ["-c", script, "bash", argument]) { RedirectStandardOutput = true };
        start.Environment["PROGRAM"] = ConsoleProcess.Program;
        start.Environment["SHARDCONSOLE_URL"] = source.Url;
        start.Environment["SHARDCONSOLE_KEY"] = await source.ApiKeyAsync();
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync().WaitAsync(Eventually.Guard);
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{line} ended with {process.ExitCode}: {output}");
        return output;
    }

    /// <summary>Three node processes, and their control plane in this process.</summary>
    public sealed class Source() : FleetHost("LocalCluster:Nodes=0", "Fleet:PollMs=200")
    {
        private string? apiKey;

        internal TestCluster Cluster { get; private set; } = null!;

        internal string Scratch { get; } = Directory.CreateTempSubdirectory("shardconsole-backup-").FullName;

        internal string Url => Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();

        public override async ValueTask DisposeAsync()
        {
            await base.DisposeAsync();
            await (Cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
            Directory.Delete(Scratch, recursive: true);
        }

        internal async Task<string> ApiKeyAsync()
        {
            await Services.GetRequiredService<UserStore>().AddAsync("test", "a long password 1", Roles.Administrator, default);
            return apiKey ??= (await Services.GetRequiredService<ApiKeyStore>()
                .CreateAsync("backup", Roles.Administrator, "test", TimeSpan.FromDays(1), default)).Secret;
        }

        protected override async Task<string[]> StartClusterAsync()
        {
            Cluster = await TestCluster.StartAsync(3);
            var keyFile = Path.Combine(Scratch, "cluster.key");
            await File.WriteAllTextAsync(keyFile, Cluster.Key);
            return [$"Fleet:SeedAdmin=127.0.0.1:{Cluster.Nodes[0].AdminPort}", $"Fleet:ClusterKeyFile={keyFile}"];
        }
    }
}
