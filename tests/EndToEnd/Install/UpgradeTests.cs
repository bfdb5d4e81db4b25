using System.Security.Cryptography;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Soaks;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Install;

/// <summary>A rolling upgrade from each released commit. It builds that commit, so only "bench/run soak" runs it.</summary>
[Trait("Tier", "Soak")]
public sealed class UpgradeTests(ITestOutputHelper output) : IDisposable
{
    private const int WritesPerStep = 2000;

    private readonly string folder = Directory.CreateTempSubdirectory("shardconsole-").FullName;
    private readonly Dictionary<NodeProcess, RunningProgram> programs = [];

    public void Dispose()
    {
        foreach (var program in programs.Values)
        {
            program.Dispose();
        }

        Directory.Delete(folder, recursive: true);
    }

    [Theory(Explicit = true)]
    [InlineData("6d6ef153")]
    public async Task Replacing_the_released_nodes_one_at_a_time_under_load_loses_no_acknowledged_write(string commit)
    {
        var released = await BuildReleasedAsync(commit);
        var key = RandomNumberGenerator.GetHexString(32);
        await File.WriteAllTextAsync(Path.Combine(folder, "cluster.key"), key);

        // Only the addresses of these objects are used: they cannot start another build's program.
        var nodes = FreePorts.Take(12).Chunk(4).Select((ports, i) => new NodeProcess($"n{i + 1}", ports, $"n{i + 1}", [])).ToList();
        using var admin = new AdminClient(key, () => nodes);

        nodes.ForEach(node => Start([Checkout.Dotnet, released], node, nodes));
        await WaitUntilSettledAsync(admin);
        await admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 1 });
        var map = (await admin.ClusterAsync(nodes[0])).Map;

        // Written once by the released nodes. A key that is rewritten all the time would hide a loss.
        using var client = new ShardedClient([.. nodes.Select(node => node.ClientPort)]);
        var stored = Enumerable.Range(0, 500).Select(i => $"stored:{i}").ToList();
        foreach (var name in stored)
        {
            Assert.Equal("+OK", (await client.RepeatAsync("SET", name, name)).ToString());
        }

        var segment = new SegmentId(0);
        var keys = Enumerable.Range(0, 200).Select(i => $"load:{i}").Concat(Keys.In(segment, map.SegmentCount, 40, "moving"));
        var writer = LoadWriter.Start([.. nodes.Select(node => node.ClientPort)], keys, fullSpeed: true);
        await writer.WaitForMoreAsync(WritesPerStep);
        var owner = map.Shards.First(shard => shard.Id == map.OwnerOf(segment));
        foreach (var node in nodes)
        {
            Assert.Equal(0, await programs[node].StopAsync());
            await writer.WaitForMoreAsync(WritesPerStep);
            Start(NodeProcess.Command, node, nodes);
            await WaitUntilSettledAsync(admin);

            // To a shard with another leader, so that migration traffic crosses versions too.
            var target = map.Shards.First(shard => shard.PreferredLeader != owner.PreferredLeader);
            await MoveAsync(admin, node.Name, segment, owner.Id, target.Id);
            owner = target;
            await writer.WaitForMoreAsync(WritesPerStep);
        }

        await Task.WhenAll(programs.Values.Select(program => program.StopAsync()));
        nodes.ForEach(node => Start(NodeProcess.Command, node, nodes));
        await WaitUntilSettledAsync(admin);
        var reports = await ReplicaComparison.RunAsync(admin, nodes, () => string.Join('\n', programs.Values.Select(one => one.Output)));
        Assert.All(reports, report => Assert.Equal(CheckOutcome.Equal, report.Outcome));
        await writer.StopAndVerifyAsync();
        await Assert.AllAsync(stored, async name => Assert.Equal(name, (await client.RepeatAsync("GET", name)).Text));
        output.WriteLine(
            $"RESULT upgrade from={commit} nodes={nodes.Count} acknowledged={writer.Acknowledged} unknown={writer.Unknown.Count} lost=0");
    }

    private async Task<string> BuildReleasedAsync(string commit)
    {
        using (var lookup = new RunningProgram(Checkout.Root, ["git", "cat-file", "-e", commit]))
        {
            Assert.True(await lookup.WaitForExitAsync() == 0, $"Commit {commit} is not in this checkout. Run git fetch --unshallow.");
        }

        var source = Directory.CreateDirectory(Path.Combine(folder, "released")).FullName;
        var archive = Path.Combine(folder, "released.tar");

        // Without its global.json, which asks for a newer SDK than the code needs.
        await RunningProgram.RunAsync(Checkout.Root, "git", "archive", "-o", archive, commit, ":!global.json");
        await RunningProgram.RunAsync(source, "tar", "-xf", archive);
        await RunningProgram.RunAsync(source, [Checkout.Dotnet, "build", "NodeAgent", "-c", "Release", .. Checkout.QuickBuild]);
        return Path.Combine(source, "artifacts", "bin", "NodeAgent", "release", "ShardConsole.NodeAgent.dll");
    }

    private void Start(string[] command, NodeProcess node, List<NodeProcess> all)
    {
        var flags = NodeProcess.Flags(node.Name, [node.ClientPort, node.PeerPort, node.GossipPort, node.AdminPort], node.Folder);
        flags.AddRange(["--cluster-key-file", "cluster.key", "--found", $"{all.Count}"]);
        flags.AddRange(all.Select(seed => $"--seed=127.0.0.1:{seed.GossipPort}"));
        programs.GetValueOrDefault(node)?.Dispose();
        programs[node] = new RunningProgram(folder, [.. command, .. flags]);
    }

    /// <summary>Waits until each node leads its preferred shards, which it can only do once it has caught up.</summary>
    private async Task WaitUntilSettledAsync(AdminClient admin)
    {
        foreach (var (node, program) in programs)
        {
            await program.UntilAsync($"{node.Name} leads its shards", async () =>
            {
                if (!await admin.IsHealthyAsync(node))
                {
                    return false;
                }

                var (state, cluster) = (await admin.StateAsync(node), await admin.ClusterAsync(node));
                var preferred = cluster.Map.Shards.Where(shard => shard.PreferredLeader == state.Node)
                    .Select(shard => shard.Id).ToHashSet();
                var led = state.Status.Replicas.Where(replica => replica.Leader == state.Node).Select(replica => replica.Shard);
                return preferred.Count > 0 && preferred.IsSubsetOf(led);
            });
        }
    }

    private async Task MoveAsync(AdminClient admin, string plan, SegmentId segment, ShardId from, ShardId to)
    {
        string Logs() => string.Join('\n', programs.Values.Select(program => program.Output));
        var started = await admin.StartAsync(plan, 1, segment, from, to);
        Assert.True(started.Accepted, $"{started}\n{Logs()}");
        var ended = await Eventually.ValueAsync(
            "the migration ends",
            async () => await admin.FindMigrationAsync(started.MigrationId) is { Phase: MigrationPhase.Done or MigrationPhase.Aborted } last
                ? last
                : null,
            Logs);
        Assert.True(ended.Phase == MigrationPhase.Done, $"{ended}\n{Logs()}");
    }
}
