using ShardConsole.EndToEnd.Harness;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Simulation;

namespace ShardConsole.EndToEnd.Soaks;

/// <summary>One cluster of <see cref="RarePathTests"/>: faults under load and migrations, then a restart and a comparison.</summary>
internal sealed class RareEpisode(SoakCluster soak, int seed, ITestOutputHelper output)
{
    private const int Rounds = 10, Segments = 64;
    private const string Corruption = "table.corrupt@1:error";

    private static readonly string[] Verbs = ["rollback", "cancel", "finish"];

    /// <summary>Where a node dies, and the most hits of that point before it does.</summary>
    private static readonly (string Rule, int Hits)[] Deaths =
    [
        ("append.after@{0}:kill", 100), ("fsync.before@{0}:lose", 100), ("write.after@{0}:lose", 300), ("checkpoint.write@{0}:kill", 40),
        ("wal.checkpoint@{0}:kill", 4), ("snapshot.send@{0}:kill", 30), ("snapshot.receive@{0}:kill", 60),
        ("snapshot.install.before@{0}:kill", 4), ("snapshot.install.after@{0}:kill", 4),
    ];

    private readonly Random random = new(seed);
    private readonly TestCluster cluster = soak.Cluster;
    private readonly bool corrupts = seed % 4 == 0;
    private SegmentId[] mobile = [];
    private int moves;

    /// <returns>The acknowledged writes.</returns>
    public static async Task<long> RunAsync(int seed, PathCounts counts, ITestOutputHelper output)
    {
        var memory = new Random(~seed).Next(1_000_000, 2_500_000);
        string[] flags =
        [
            "--segments", $"{Segments}", "--comfort-percent", "0", "--check-seconds", "3", "--max-memory-policy", "volatile-lru",
            "--max-memory-bytes", $"{memory}",
        ];
        await using var soak = await SoakCluster.StartAsync(3, seed, draws: true, output, flags);
        var acknowledged = await new RareEpisode(soak, seed, output).RunAsync();
        soak.AddTo(counts);
        soak.Pass();
        return acknowledged;
    }

    private async Task<long> RunAsync()
    {
        await cluster.Admin.LimitAsync(MigrationLimits.Default with { RetainSeconds = 1, CutOverLimitMs = 5000 });
        var load = new MixedLoad([.. cluster.Nodes.Select(node => node.ClientPort)], await PrepareSegmentsAsync(), seed);
        try
        {
            for (var round = 0; round < Rounds && !load.HasFailed; round++)
            {
                await DisturbAsync(load, round);
            }

            await (corrupts && !load.HasFailed ? ProvokeRepairAsync() : Task.CompletedTask);
        }
        finally
        {
            await load.StopAsync();
        }

        await soak.RestartAndCompareAsync(corrupts);
        await cluster.WaitUntilOnlyOwnersHoldAsync();
        await load.VerifyAsync();
        soak.ThrowIfBroken();
        return load.Acknowledged;
    }

    // The failpoint that corrupts a replica takes its shard's first segment, so those get one unchecked key and stay first.
    private async Task<string[]> PrepareSegmentsAsync()
    {
        var map = await cluster.MapAsync();
        var firsts = map.Shards.Select(shard => new SegmentId((ushort)map.Owners.IndexOf(shard.Id))).ToList();
        using var client = new ShardedClient([.. cluster.Nodes.Select(node => node.ClientPort)]);
        foreach (var first in firsts)
        {
            await client.RepeatAsync("SET", Keys.In(first, Segments, 1, "first").Single(), "unchecked");
        }

        var loaded = Enumerable.Range(0, Segments).Select(i => new SegmentId((ushort)i)).Except(firsts).ToArray();
        random.Shuffle(loaded);
        mobile = [.. loaded.Where(segment => firsts.TrueForAll(first => first.Value < segment.Value)).Take(8)];
        return [.. loaded.Select(segment => Keys.TagIn(segment, Segments))];
    }

    private async Task DisturbAsync(MixedLoad load, int round)
    {
        var victim = cluster.Nodes[random.Next(cluster.Nodes.Count)];
        if (random.Next(5) == 0)
        {
            output.WriteLine($"seed {seed}, round {round}: {victim.Name} pauses");
            cluster.Pause(victim);
            await ProceedAsync(load, random.Next(100, 600), operates: false);
            cluster.Resume(victim);
        }
        else
        {
            var rules = DrawRules();
            output.WriteLine($"seed {seed}, round {round}: {victim.Name} restarts with {rules}");
            await victim.KillAsync();
            await ProceedAsync(load, random.Next(2) * random.Next(400), down: victim);
            victim.Start(rules);
        }

        await ProceedAsync(load, random.Next(300, 1500));
    }

    // During the rounds, a kill or a snapshot usually undoes a corruption before a check finds it.
    private async Task ProvokeRepairAsync()
    {
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        foreach (var (index, node) in cluster.Nodes.Index())
        {
            node.Start(index == 0 ? Corruption : "");
        }

        await Eventually.TrueAsync(
            "a replica is repaired", () => Task.FromResult(soak.AddTo(new PathCounts())[RarePath.Repair] > 0), () => cluster.Output);
    }

    // A slow commit widens every window between the writer's thread and the loop's, and lets the node fall behind.
    private string DrawRules()
    {
        var (death, hits) = Deaths[random.Next(Deaths.Length)];
        string?[] rules =
        [
            random.Next(2) == 0 ? string.Format(null, death, random.Next(1, hits + 1)) : null,
            random.Next(3) > 0 ? $"append.after@1-{random.Next(20, 80)}:sleep={random.Next(20, 200)}" : null,
            random.Next(3) == 0 ? $"snapshot.install.before@1-{random.Next(2, 12)}:sleep={random.Next(100, 450)}" : null,
            corrupts && random.Next(2) == 0 ? Corruption : null,
        ];
        return string.Join(',', rules.OfType<string>());
    }

    /// <summary>Waits for so many acknowledged writes. Meanwhile it restarts the nodes that die, and moves segments.</summary>
    private Task ProceedAsync(MixedLoad load, int writes, bool operates = true, NodeProcess? down = null)
    {
        var until = load.Acknowledged + writes;
        return Eventually.TrueAsync(
            $"{writes} more writes are acknowledged",
            async () =>
            {
                soak.ThrowIfBroken();
                foreach (var dead in cluster.Nodes.Where(node => !node.IsRunning && node != down))
                {
                    dead.Start();
                }

                await (operates ? OperateAsync() : Task.CompletedTask);
                return load.HasFailed || load.Acknowledged >= until;
            },
            () => cluster.Output);
    }

    // Refusals are expected: the segment may be moving, or the migration past the verb.
    private async Task OperateAsync()
    {
        var node = cluster.Nodes[random.Next(cluster.Nodes.Count)];
        var map = (await cluster.Admin.ClusterAsync(node)).Map;
        if (map.Shards.IsEmpty)
        {
            return;
        }

        var segment = mobile[random.Next(mobile.Length)];
        var open = (await cluster.Admin.MigrationsAsync(node)).FirstOrDefault(one => one.Segment == segment && !one.Phase.IsEnded());
        var target = map.Shards[random.Next(map.Shards.Length)].Id;
        if (open is null)
        {
            await cluster.Admin.OfferAsync(
                node, AdminRoutes.Migrations, new StartMigration("soak", ++moves, segment, map.OwnerOf(segment), target, "test", "soak"));
        }
        else if (random.Next(6) == 0)
        {
            await cluster.Admin.OfferAsync(node, AdminRoutes.Change(open.Id, Verbs[random.Next(Verbs.Length)]), AdminClient.Once());
        }
    }
}
