using System.Collections.Concurrent;
using System.Globalization;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>Blocking pops on real nodes.</summary>
[Trait("Tier", "Slow")]
public sealed class BlockedConsumerTests
{
    private const int Consumers = 4;
    private const string Stop = "stop";

    private readonly ConcurrentQueue<string> received = new();
    private int pushed;

    [Fact]
    public async Task Blocked_consumers_receive_each_element_once_through_a_migration_and_a_leader_transfer()
    {
        await using var cluster = await TestCluster.StartAsync(3, shardsPerNode: 1);
        await cluster.WaitUntilSettledAsync();
        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0 });
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        var keys = move.Keys(2, "queue").ToArray();
        var (busy, idle) = (keys[0], keys[1]);
        using var client = Client(cluster);
        using var sleeper = Client(cluster);
        var sleeping = OnceAsync(sleeper, "BZPOPMIN", idle, "0");
        var consumers = Enumerable.Range(0, Consumers).Select(_ => ConsumeAsync(cluster, busy)).ToArray();

        await PushUntilAsync(client, busy, Task.CompletedTask);
        await PushUntilAsync(client, busy, MigrateAsync(cluster, move));
        await PushUntilAsync(client, busy, TransferAsync(cluster, move.To));
        await OnceAsync(client, ["RPUSH", busy, .. Enumerable.Repeat(Stop, Consumers)]);
        await OnceAsync(client, "ZADD", idle, "1", "awake");
        await Task.WhenAll(consumers);

        Assert.Equal(Enumerable.Range(0, pushed), received.Select(text => int.Parse(text, CultureInfo.InvariantCulture)).Order());
        Assert.Equal($"[${idle}, $awake, $1]", (await sleeping).ToString());
        Assert.Equal(":0", (await OnceAsync(client, "LLEN", busy)).ToString());
    }

    private static ShardedClient Client(TestCluster cluster) => new([.. cluster.Nodes.Select(node => node.ClientPort)], Eventually.Guard);

    /// <summary>Resends only what was certainly not executed. No node fails here, so no command's fate may be unknown.</summary>
    private static Task<RespReply> OnceAsync(ShardedClient client, params string[] command) => Eventually.ValueAsync(command[0], async () =>
    {
        var (fate, reply) = await client.TryAsync(command);
        Assert.True(fate != Fate.Unknown, client.Doubt);
        return fate == Fate.Replied ? reply : null;
    });

    private static async Task MigrateAsync(TestCluster cluster, SegmentMove move)
    {
        var ended = await cluster.WaitForMigrationAsync(await move.StartAsync(), "ends", migration => migration.Phase.IsEnded());
        Assert.Equal(MigrationPhase.Done, ended.Phase);
    }

    private static async Task TransferAsync(TestCluster cluster, ShardId shard)
    {
        var from = (await cluster.MapAsync()).Find(shard)!.PreferredLeader;
        var to = (await cluster.MapAsync()).Find(shard)!.Replicas.First(node => node != from);
        var transfer = new TransferLeader(from, to, "test", "end-to-end test");
        Assert.True((await cluster.Admin.ChangeAsync(HttpMethod.Post, AdminRoutes.LeaderOf(shard), transfer)).Accepted);
        await Eventually.TrueAsync(
            "the new leader leads", async () => (await cluster.Admin.StateAsync(await cluster.LeaderOfAsync(shard))).Node == to);
    }

    /// <summary>Pushes two elements at a time until an operation has ended, and a few times more.</summary>
    private async Task PushUntilAsync(ShardedClient client, string key, Task operation)
    {
        for (var after = 0; after < 20; after += operation.IsCompleted ? 1 : 0)
        {
            Assert.Equal(':', (await OnceAsync(client, "RPUSH", key, $"{pushed++}", $"{pushed++}")).Kind);
        }

        await operation;
    }

    private async Task ConsumeAsync(TestCluster cluster, string key)
    {
        using var client = Client(cluster);
        while ((await OnceAsync(client, "BLPOP", key, "0")).Items[1].Text is not Stop and var element)
        {
            received.Enqueue(element!);
        }
    }
}
