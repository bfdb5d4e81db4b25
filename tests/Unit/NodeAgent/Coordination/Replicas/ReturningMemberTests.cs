using ShardConsole.NodeAgent.Coordination.Replicas;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using static ShardConsole.Unit.NodeAgent.Coordination.Replicas.MetaScript;

namespace ShardConsole.Unit.NodeAgent.Coordination.Replicas;

public sealed class ReturningMemberTests
{
    private static readonly Member Wiped = Node(3) with { Id = new NodeId(9) };
    private static readonly JoinRequest Request = new(Wiped, Founding.FormatVersion) { Level = MetaCommand.NewestLevel, MayReplace = true };

    [Fact]
    public void A_restarted_member_is_recorded_with_its_new_address_name_zone_and_capacity_in_a_new_epoch()
    {
        var meta = Found(3);
        var restarted = meta.Gossip[Node(2).Id] = Node(7) with { Id = Node(2).Id, Zone = "b", Capacity = new NodeCapacity(900, 0, 0, 0) };

        meta.Settle();

        Assert.Equal([Node(1), restarted, Node(3)], meta.State.Members);
        Assert.Equal(2UL, meta.State.Map.Epoch);
    }

    [Fact]
    public void A_member_that_restarts_under_another_members_name_keeps_its_name_and_gets_its_new_address()
    {
        var meta = Found(3);
        meta.Gossip[Node(2).Id] = Node(7) with { Id = Node(2).Id, Name = "n1" };

        meta.Settle();

        Assert.Equal(Node(2) with { Addresses = Node(7).Addresses }, meta.State.Members[1]);
    }

    [Fact]
    public void A_wiped_node_takes_the_name_replicas_and_leadership_of_the_dead_member()
    {
        var meta = Found(4);
        var before = meta.Replicas();

        Replace(meta, Node(3), Wiped);
        Assert.Equal(["n1", "n2", "n3~0000000000000003", "n4", "n3"], MetaState.Decode(meta.State.Encode())!.Members.Select(m => m.Name));
        meta.Settle();

        Assert.Equal([Node(1), Node(2), Node(4), Wiped], meta.State.Members);
        Assert.Equal(Words(before.Replace(" 3", " 9", StringComparison.Ordinal)), Words(meta.Replicas()));
        Assert.Empty(meta.State.Replacements);

        static IEnumerable<string> Words(string groups) => groups.Split("; ").Select(g => string.Join(' ', g.Split(' ').Order()));
    }

    [Fact]
    public void A_successor_that_is_wiped_too_is_replaced_together_with_its_predecessor()
    {
        var meta = Found(3);
        Replace(meta, Node(3), Wiped);
        Assert.All(meta.Leader.Look(meta.Gossip.ContainsKey, meta.NowMs, 0).Proposals, c => Assert.True(meta.Apply(c).Accepted));

        Replace(meta, Wiped, Wiped with { Id = new NodeId(10) });
        var proposals = meta.Leader.Look(meta.Gossip.ContainsKey, meta.NowMs += 1000, 0).Proposals;
        Assert.All(proposals, c => meta.Apply(Assert.IsType<CancelReplicas>(c)));
        meta.Settle();

        Assert.Equal([1UL, 2, 10], meta.State.Members.Select(m => m.Id.Value));
        Assert.All(meta.State.Map.Shards, s => Assert.Equal([1UL, 2, 10], s.Replicas.Select(n => n.Value)));
    }

    [Fact]
    public void A_successor_with_nothing_to_inherit_brings_shards_of_its_own()
    {
        var meta = Found(4);
        meta.Apply(new DrainMember(0, Node(3).Id, true, "ann", ""));
        meta.Settle();

        Replace(meta, Node(3), Wiped);

        Assert.Equal(Wiped.Id, Assert.Single(meta.State.Births).Node);
    }

    [Fact]
    public void A_member_is_replaced_only_after_an_unbroken_silence()
    {
        var claims = new NameClaims(new ReplicaOptions { ConfirmDeadMs = 5000 });
        bool IsReplaced(bool isAlive, long atMs) => claims.Judge(Request, Node(3), isAlive, atMs, 0).Command is not null;

        Assert.All(Enumerable.Range(0, 100), second => Assert.False(IsReplaced(isAlive: second % 5 == 4, second * 1000L)));
        Assert.All(Enumerable.Range(10, 10), tenSeconds => Assert.False(IsReplaced(isAlive: false, tenSeconds * 10_000L)));
        Assert.Equal(205, Enumerable.Range(200, 60).First(second => IsReplaced(isAlive: false, second * 1000L)));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_live_member_is_not_replaced_nor_a_dead_one_by_a_node_that_ran_beside_it(bool isAlive, bool mayReplace)
    {
        var claims = new NameClaims(new ReplicaOptions());
        var request = Request with { MayReplace = mayReplace };

        var verdicts = Enumerable.Range(0, 60).Select(s => claims.Judge(request, Node(3), isAlive, s * 1000L, 0));

        Assert.All(verdicts, verdict => Assert.Equal((null, "name-taken"), (verdict.Command, verdict.Refusal?.Error)));
    }

    [Fact]
    public void A_replacement_that_was_decided_for_a_former_holder_of_the_name_is_refused()
    {
        var meta = Found(3);
        Replace(meta, Node(3), Wiped);

        Assert.Equal("stale", meta.Apply(new ReplaceMember(0, Node(3).Id, Wiped with { Id = new NodeId(10) })).Error);
        Assert.True(meta.Apply(new ReplaceMember(0, Node(3).Id, Wiped)).Accepted);
        Assert.Equal(4, meta.State.Members.Length);
    }

    [Fact]
    public void A_member_that_was_wiped_before_an_upgrade_does_not_block_the_level_that_replaces_it()
    {
        var meta = Found(3, level: 5);
        meta.Leader.OnMessage(Node(1).Id, new SaysLevel(MetaCommand.NewestLevel));
        meta.Leader.OnMessage(Node(2).Id, new SaysLevel(MetaCommand.NewestLevel));
        meta.Settle();
        Assert.Equal(5, meta.State.Level);

        Claim(meta, Node(3), Wiped);
        meta.Settle();

        Assert.Equal(MetaCommand.NewestLevel, meta.State.Level);
    }

    private static ReplaceMember Claim(MetaScript meta, Member dead, Member successor)
    {
        meta.Gossip.Remove(dead.Id);
        meta.Gossip[successor.Id] = successor;
        var request = Request with { Member = successor };
        return Enumerable.Range(0, 20).Select(_ => meta.Leader.Claim(request, dead, false, meta.NowMs += 500, 0))
            .Select(verdict => verdict.Command).OfType<ReplaceMember>().First();
    }

    private static void Replace(MetaScript meta, Member dead, Member successor) =>
        Assert.True(meta.Apply(Claim(meta, dead, successor)).Accepted);
}
