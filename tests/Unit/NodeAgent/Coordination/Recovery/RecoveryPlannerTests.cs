using ShardConsole.NodeAgent.Coordination.Recovery;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Coordination.Replicas;

namespace ShardConsole.Unit.NodeAgent.Coordination.Recovery;

public sealed class RecoveryPlannerTests
{
    private static readonly SegmentId Segment = new(5);
    private static readonly MetaState Former = MetaScript.Found(3).State;

    /// <summary>Each copy is "state fence" in shard 1 and in shard 2; the migration of interest is 7.</summary>
    [Theory]
    [InlineData("Owned 0", "Importing 7", 1, "Recovered")]
    [InlineData("Owned 0", "Ready 7", 2, "Recovered")]
    [InlineData("Owned 0", "Owned 7", 2, "Recovered")]
    [InlineData("Frozen 7", "Importing 7", 1, "Recovered")]
    [InlineData("Frozen 7", "Owned 7", 2, "Recovered")]
    [InlineData("Owned 7", "Ready 7", 1, "Recovered")]
    [InlineData("Retained 7", "Owned 7", 2, "Recovered")]
    [InlineData("Retained 7", "Ready 7", 1, "Outdated")]
    [InlineData("Retained 7", "", 1, "Outdated")]
    [InlineData("Ready 9", "Owned 7", 1, "Recovered")]
    [InlineData("", "Importing 7", 2, "Partial")]
    public void A_segment_in_migration_goes_to_the_shard_with_its_newest_complete_copy(string one, string two, int owner, string outcome)
    {
        var plan = Plan(Survivor(1, Former, Shard(1, 1, 9, one), Shard(2, 1, 9, two)));

        Assert.Equal(new ShardId((ushort)owner), plan.Genesis.Map.OwnerOf(Segment));
        Assert.Equal(outcome, $"{plan.Shards.SelectMany(s => s.Segments).Single(s => s.Segment == Segment).Outcome}");
    }

    [Fact]
    public void Function_libraries_are_kept_and_every_survivor_may_still_import_its_own()
    {
        var library = new StoredLibrary("lib", [1], []);

        var plan = Plan(Survivor(1, Former with { Libraries = new LibrarySet { All = [library] } }), Survivor(2, null));

        Assert.Same(library, Assert.Single(plan.Meta.Libraries.All));
        Assert.Equal(plan.Genesis.Members.Select(member => member.Id), plan.Meta.Libraries.AwaitedImports);
    }

    [Fact]
    public void Each_shard_comes_from_the_survivor_with_the_most_up_to_date_log()
    {
        var plan = Plan(
            Survivor(1, Former, Shard(1, term: 2, index: 90), Shard(2, term: 2, index: 11)),
            Survivor(2, null, Shard(1, term: 3, index: 50), Shard(2, term: 2, index: 10)));

        Assert.Equal([(1, 2), (0, 2), (1, 0)], plan.Shards.Select(s => (s.Host, s.Surviving)));
        Assert.Equal(["n3"], plan.LostMembers);
    }

    [Fact]
    public void Segments_without_a_copy_are_reported_by_slot_and_keep_their_owner()
    {
        var owner = Former.Map.OwnerOf(Segment).Value;

        var plan = Plan(Survivor(1, null, Shard(owner, 1, 9, "Owned 0")));

        Assert.Equal("0-1279 1536-16383", $"{plan.Slots(SegmentOutcome.Lost)}");
        Assert.Equal(Former.Map.Owners.ToList(), plan.Genesis.Map.Owners.ToList());
    }

    [Fact]
    public void The_recovered_cluster_grows_back_to_its_former_shape_as_nodes_join()
    {
        var plan = Plan(Survivor(1, Former, Shard(1, 1, 9), Shard(2, 1, 9), Shard(3, 1, 9)));
        var meta = new MetaScript(MetaState.Decode(plan.Meta.Encode())!);
        meta.Gossip[plan.Genesis.Members[0].Id] = plan.Genesis.Members[0];
        string Join(int number)
        {
            var member = meta.Gossip[new NodeId((ulong)number)] = MetaScript.Node(number);
            Assert.True(meta.Apply(new MemberJoined(0, member) { Shards = meta.State.ShardsPerNode }).Accepted);
            meta.Settle();
            return meta.Replicas();
        }

        Assert.Equal("meta 11; s-01 11* 22; s-02 11 22*; s-03 11* 22", Join(22));
        Assert.Equal("meta 11 22 33; s-01 11* 22 33; s-02 11 22* 33; s-03 11 22 33*", Join(33));
        Assert.Equal((0, 0), (meta.State.Births.Length, meta.State.PendingMetaReplicas));
        Assert.EndsWith("33*; s-04 44*", Join(44), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Every_node_that_joins_a_larger_recovered_cluster_gets_a_shard_to_lead(bool joinTogether)
    {
        var former = MetaScript.Found(6).State;
        var plan = Plan(new Survivor(new NodeId(1), former.Genesis!, former, []), new Survivor(new NodeId(2), former.Genesis!, null, []));
        var meta = new MetaScript(plan.Meta);
        foreach (var member in plan.Genesis.Members.Concat(Enumerable.Range(21, 4).Select(MetaScript.Node)))
        {
            meta.Gossip[member.Id] = member;
            Assert.True(meta.Apply(new MemberJoined(0, member) { Shards = 1 }).Accepted);
            if (member.Name == "n21" && !joinTogether)
            {
                // The shards are on their way to three replicas when the other nodes join.
                Assert.All(meta.Leader.Look(meta.Gossip.ContainsKey, 0, 0).Proposals, c => Assert.True(meta.Apply(c).Accepted));
            }
        }

        meta.Settle();

        Assert.All(meta.State.Members, member => Assert.Contains(meta.State.Map.Shards, s => s.PreferredLeader == member.Id));
        Assert.Equal(5, meta.State.MetaReplicas.Length);
    }

    [Fact]
    public void Each_recovery_supersedes_the_clusters_before_it_and_no_other()
    {
        var first = Plan(Survivor(1, Former));
        var second = Plan(new Survivor(new NodeId(11), first.Genesis, null, []));
        string[] ids = ["c", first.Genesis.ClusterId, ClusterLineage.Successor("c", 99), second.Genesis.ClusterId, "d", ""];

        Assert.Equal(
            [
                "c-r1-00000007 > c", "c-r1-00000063 > c",
                "c-r2-00000007 > c", "c-r2-00000007 > c-r1-00000007", "c-r2-00000007 > c-r1-00000063",
            ],
            ids.SelectMany(a => ids.Where(b => ClusterLineage.Supersedes(a, b)).Select(b => $"{a} > {b}")));
        Assert.Equal((1_000_000_000UL, 2_000_000_000UL, 1), (first.Meta.Map.Epoch, second.Meta.Map.Epoch, second.Meta.ShardsPerNode));
    }

    private static RecoveryPlan Plan(params Survivor[] survivors) =>
        RecoveryPlanner.Plan(survivors, [.. survivors.Select(s => new NodeId(s.Id.Value + 10))], random: 7);

    private static Survivor Survivor(ulong id, MetaState? meta, params ShardCopy[] shards) =>
        new(new NodeId(id), Former.Genesis!, meta, [.. shards]);

    private static ShardCopy Shard(int number, ulong term, ulong index, string copy = "")
    {
        var shard = new ShardId((ushort)number);
        if (copy.Split(' ') is not [var name, [var fence]])
        {
            return new ShardCopy(shard, term, index, 0, []);
        }

        var state = name == "Ready" ? SegmentState.Importing : Enum.Parse<SegmentState>(name);
        return new ShardCopy(shard, term, index, 0, [new SegmentCopy(shard, Segment, state, (ulong)(fence - '0'), name == "Ready", 1)]);
    }
}
