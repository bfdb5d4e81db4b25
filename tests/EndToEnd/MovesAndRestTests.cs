using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>What tools and clients of Redis Cluster see while segments move, and when they have moved.</summary>
[Trait("Tier", "Slow")]
public sealed class MovesAndRestTests
{
    private const int BatchedSegments = 48;

    [Fact]
    public async Task Redis_cli_finds_the_cluster_sound_after_each_kind_of_move()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilSettledAsync();
        await CheckAsync(cluster);
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        await move.FillAsync(1 << 20);

        // So slowly that it still copies when every node has been looked at.
        await cluster.Admin.LimitAsync(TestCluster.Patient with { NodeBytesPerSecond = 10_000, ClusterBytesPerSecond = 10_000 });
        var cancelled = await StartAsync(cluster, move, 1);
        await cluster.WaitForMigrationAsync(cancelled, "copies", m => m.Phase == MigrationPhase.Shadowing);
        await CheckAsync(cluster);
        Assert.True((await cluster.Admin.ChangeAsync(cancelled, "cancel")).Accepted);
        await cluster.WaitForMigrationAsync(cancelled, "is cancelled", m => m.Phase == MigrationPhase.Aborted);
        await CheckAsync(cluster);

        await cluster.Admin.LimitAsync(TestCluster.Patient);
        var retained = await StartAsync(cluster, move, 2);
        await cluster.WaitForMigrationAsync(retained, "is retained", m => m is { Phase: MigrationPhase.Retaining, RetainUntilUnixMs: > 0 });
        await CheckAsync(cluster);

        var back = await cluster.Admin.ChangeAsync(retained, "rollback");
        Assert.True(back.Accepted, back.ToString());
        await cluster.WaitForMigrationAsync(retained, "is rolled back", m => m.Phase == MigrationPhase.RolledBack);
        await CheckAsync(cluster);

        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0 });
        await cluster.WaitForMigrationAsync(await StartAsync(cluster, move, 3), "is done", m => m.Phase == MigrationPhase.Done);
        await CheckAsync(cluster);
        await move.VerifyFillAsync();
    }

    [Fact(DisableParallelization = true)]
    public async Task All_nodes_are_restarted_one_after_the_other_while_a_batch_moves_and_no_operation_fails()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilSettledAsync();
        var map = await cluster.MapAsync();
        var (from, to) = (map.Shards[0], map.Shards.First(s => s.PreferredLeader != map.Shards[0].PreferredLeader));
        var segments = Enumerable.Range(0, map.SegmentCount).Select(i => new SegmentId((ushort)i)).Where(s => map.OwnerOf(s) == from.Id).Take(BatchedSegments).ToList();
        var value = new string('v', 8 * 1024);
        using (var client = new ShardedClient([.. cluster.Nodes.Select(n => n.ClientPort)]))
        {
            foreach (var key in segments.SelectMany(s => Keys.In(s, map.SegmentCount, 16, "fill")))
            {
                Assert.Equal("+OK", (await client.RepeatAsync("SET", key, value)).ToString());
            }
        }

        // So slowly that there are moves in all phases at each restart.
        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 5, NodeBytesPerSecond = 300_000, ClusterBytesPerSecond = 300_000, CutOverAttempts = 1 });
        var writer = LoadWriter.Start(cluster, segments.SelectMany(s => Keys.In(s, map.SegmentCount, 1, "w")), fullSpeed: true);
        var moves = new List<ulong>();
        foreach (var (number, segment) in segments.Index())
        {
            var answer = await cluster.Admin.StartAsync("batch", number + 1, segment, from.Id, to.Id);
            Assert.True(answer.Accepted, answer.ToString());
            moves.Add(answer.MigrationId);
        }

        foreach (var node in cluster.Nodes)
        {
            await writer.WaitForMoreAsync(200);
            await node.TerminateAsync();
            await writer.WaitForMoreAsync(100);
            node.Start();
            await cluster.WaitUntilServingAsync();
            await cluster.WaitUntilSettledAsync();
        }

        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0, CutOverAttempts = 1 });
        foreach (var id in moves)
        {
            await cluster.WaitForMigrationAsync(id, "ends", m => m.Phase.IsEnded());
        }

        await writer.WaitForMoreAsync(100);
        Assert.True(writer.Unknown.Count == 0, string.Join('\n', writer.Unknown));
        await writer.StopAndVerifyAsync();
        using (var client = new ShardedClient([.. cluster.Nodes.Select(n => n.ClientPort)]))
        {
            foreach (var key in segments.SelectMany(s => Keys.In(s, map.SegmentCount, 16, "fill")))
            {
                Assert.Equal(value, (await client.RepeatAsync("GET", key)).Text);
            }
        }

        await cluster.WaitUntilOnlyOwnersHoldAsync();
        await CheckAsync(cluster);
    }

    private static async Task<ulong> StartAsync(TestCluster cluster, SegmentMove move, int number)
    {
        var answer = await cluster.Admin.StartAsync("kinds", number, move.Segment, move.From, move.To);
        Assert.True(answer.Accepted, answer.ToString());
        return answer.MigrationId;
    }

    /// <summary>
    /// Every node is asked, as soon as it has the newest map: gossip brings it. On a busy machine a shard may get another leader at any moment, of which the nodes hear one after the other:
    /// so what counts is what they come to, while nothing that a move does to them goes by itself.
    /// </summary>
    private static async Task CheckAsync(TestCluster cluster)
    {
        var epoch = (await cluster.MapAsync()).Epoch;
        await Eventually.TrueAsync("all nodes have the map", async () =>
        {
            var epochs = await Task.WhenAll(cluster.Nodes.Select(async n => (await cluster.Admin.ClusterAsync(n)).Map.Epoch));
            return epochs.All(e => e >= epoch);
        });
        foreach (var node in cluster.Nodes)
        {
            var report = "";
            bool Says(string words) => report.Contains(words, StringComparison.Ordinal);
            await Eventually.TrueAsync(
                $"redis-cli finds the cluster sound at {node.Name}",
                async () =>
                {
                    report = await RedisCli.RunAsync(node.ClientPort, "--cluster", "check", $"127.0.0.1:{node.ClientPort}");
                    return Says("[OK] All nodes agree about slots configuration.") && Says("[OK] All 16384 slots covered.") && !Says("[ERR]") && !Says("[WARNING]");
                },
                () => report);
        }
    }
}
