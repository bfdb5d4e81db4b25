using System.IO.Pipelines;
using ShardConsole.NodeAgent.Redis.Clients;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

public sealed class WriteStageTests : OneNodeScript
{
    [Fact]
    public async Task Once_the_ring_has_grown_a_pipeline_is_one_batch()
    {
        await using var client = Connect();
        for (var round = 0; round < 4; round++)
        {
            await client.SendAsync(string.Concat(Enumerable.Repeat("INCR a\r\n", 16)));
            await client.ExpectAsync(string.Concat(Enumerable.Range((16 * round) + 1, 16).Select(count => $":{count}\r\n")));
        }

        Assert.Equal(16, Replica.BatchSizes[^1]);
    }

    [Fact]
    public async Task Each_shard_gets_its_own_writes_and_the_replies_keep_their_order()
    {
        var view = new FakeNodeView(nodes: 3, segmentCount: 64);
        var replicas = view.Map.Shards.Select(shard => new FakeReplica(shard.Id, 64, Clock) { Leader = view.Self }
            .Own(Enumerable.Range(0, 64).Where(segment => view.Map.Owners[segment] == shard.Id))).ToList();
        replicas.ForEach(replica => view.Add(replica));
        await using var client = new TestClient(view, clock: Clock);

        await client.SendAsync(string.Concat(Enumerable.Range(1, 60).Select(n => $"INCRBY key{n} {n}\r\n")));

        await client.ExpectAsync(string.Concat(Enumerable.Range(1, 60).Select(n => $":{n}\r\n")));
        Assert.All(replicas, replica => Assert.NotEmpty(replica.BatchSizes));
        Assert.Equal(60, replicas.Sum(replica => replica.BatchSizes.Sum()));
    }

    [Fact]
    public async Task A_write_that_is_proposed_again_is_not_overwritten_by_later_commands()
    {
        await using var client = Connect();
        var kept = Keep(1);
        await client.SendAsync("SET a first\r\n");
        await kept;
        kept = Keep(2);
        await client.SendAsync("SET b other\r\nGET a\r\n");
        await kept;

        Replica.Keeps = false;
        Replica.Kept[0].Waiter.Complete(ProposalOutcome.NotLeader, default);
        Replica.Apply(Replica.Kept[1]);

        await client.ExpectAsync("+OK\r\n+OK\r\n$5\r\nfirst\r\n");
    }

    [Fact]
    public async Task A_refused_write_is_not_routed_again_while_later_ones_are_being_staged()
    {
        await using var client = Connect();
        using var output = new ReplyOutput(client.Services, client.Session, new Duplex(null!, PipeWriter.Create(Stream.Null)), null);
        var ring = new ReplyRing(client.Services, output);
        var stage = new WriteStage(client.Services, client.Session, ring);
        void Stage() => stage.TryAdd(Replica, 1, hasLargeReply: false, out var command)!
            .Begin(CommandTable.Default.Find("set"u8)!, command, new SegmentId(SegmentOfA), Slot.Of("a"u8), 1, 0);
        Replica.Keeps = true;
        Stage();
        stage.Submit(0);

        Stage();
        Replica.Kept[0].Waiter.Complete(ProposalOutcome.NotLeader, default);
        await ring.DrainAsync();
        Assert.Single(Replica.Kept);

        var kept = Keep(4);
        stage.Submit(0);
        Replica.Kept[1].Waiter.Complete(ProposalOutcome.NotLeader, default);
        await kept;
        Assert.Equal(Replica.Kept[..2].Select(write => write.Waiter), Replica.Kept[2..].Select(write => write.Waiter));
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
