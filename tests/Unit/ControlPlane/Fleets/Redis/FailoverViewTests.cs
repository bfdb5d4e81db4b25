using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>Server a owns the lower half of the slots with its replica c, and b the upper half. Then c takes over from a.</summary>
public sealed class FailoverViewTests
{
    private const string Upper = "b - 2 8192-16383";

    private static readonly string[] Before = ["a - 1 0-8191", Upper, "c a 1"];
    private static readonly string[] After = ["a c 3", Upper, "c - 3 0-8191"];

    private ClusterRecord record = new("cluster");

    [Fact]
    public void A_poll_that_reads_the_replica_before_a_failover_and_its_primary_after_it_keeps_the_shard()
    {
        var shard = Poll(Before, Before, Before).SlotShards[0];

        var torn = Poll(After, Before, Before);

        Assert.True(torn.Owns(shard, SlotSet.Parse("0-8191")));
        Assert.Equal(Id('c'), torn.Find(shard)!.Primary.Id);
        Assert.Equal(Id('a'), Assert.Single(torn.Find(shard)!.Replicas).Id);
        Assert.Equal(shard, Poll(After, After, After).SlotShards[0]);
    }

    [Fact]
    public void A_former_primary_that_was_last_seen_outside_its_shard_takes_it_over_under_the_same_number()
    {
        var shard = Poll(Before, Before, Before).SlotShards[0];
        string[] back = ["a - 4 0-8191", Upper, "c a 4"];

        // Server a has not yet heard of its successor.
        Assert.Empty(Poll(Before, After, After).Find(shard)!.Replicas);

        Assert.Equal(shard, Poll(back, back, back).SlotShards[0]);
    }

    [Fact]
    public void A_former_primary_that_returns_empty_is_a_new_shard()
    {
        var shard = Poll(Before, Before, Before).SlotShards[0];
        string[] apart = ["a - 0", Upper, "c - 3 0-8191"];
        Poll(Before, After, After);

        var view = Poll(apart, apart, apart);

        Assert.Equal((3, Id('c')), (view.Shards.Length, view.Find(shard)!.Primary.Id));
    }

    [Fact]
    public void A_poll_that_reads_the_source_before_its_last_handover_and_the_target_after_it_keeps_the_shard_draining()
    {
        var shard = Poll(Before, Before, Before).SlotShards[0];
        record = record with { Draining = [shard] };
        string[] emptied = ["a - 1", "b - 3 0-16383", "c a 1"];

        var torn = Poll(Before, emptied, Before);

        Assert.Equal(0, torn.SlotCountOf(shard));
        Assert.Equal(Id('a'), Poll(emptied, emptied, emptied).Find(shard)!.Primary.Id);
        Assert.Equal([shard], record.Draining);
    }

    private static string Id(char server) => new(server, 40);

    /// <param name="lines">One per server: its name, its primary or "-", its epoch and its slots.</param>
    private static NodeSnapshot Snapshot(char self, string[] lines)
    {
        var reply = lines.Select(line => line.Split(' ')).Select(words =>
            $"{Id(words[0][0])} 127.0.0.1:{7000 + words[0][0]}@0 {(words[0][0] == self ? "myself," : "")}"
            + $"{(words[1] == "-" ? "master -" : $"slave {Id(words[1][0])}")} 0 0 {words[2]} connected {words.ElementAtOrDefault(3)}");
        return new NodeSnapshot(
            new ServerAddress("127.0.0.1", 7000 + self), default, new ServerInfo(""), true, NodeEntry.ParseAll(string.Join('\n', reply)),
            new NodeSetup(MigrationDialect.Import, SlotStats.Enabled));
    }

    private ClusterView Poll(string[] a, string[] b, string[] c)
    {
        var topology = Topology.Merge([Snapshot('a', a), Snapshot('b', b), Snapshot('c', c)], new HashSet<string>(), null)!;
        (var view, record) = ClusterView.Of(topology, record, SlotLayout.Even(1024), default);
        return view;
    }
}
