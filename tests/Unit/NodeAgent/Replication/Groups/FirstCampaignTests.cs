using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Raft;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class FirstCampaignTests
{
    private static readonly Genesis Cluster = Founding.Create("c", [.. new ulong[] { 1, 2, 3 }.Select(MemberOf)], 64, 2, null);
    private static readonly ConfigurationState Three = ConfigurationState.OfVoters([1, 2, 3]);

    [Fact]
    public void Each_group_of_a_new_cluster_has_one_early_candidate_and_a_restarted_cluster_has_none()
    {
        Assert.Single(Candidates(GroupId.Meta, Three, isNewCluster: true));
        Assert.All(Cluster.Map.Shards, shard => Assert.Equal([shard.PreferredLeader], Candidates(GroupId.Of(shard.Id), Three, true)));
        Assert.Empty(Candidates(GroupId.Meta, Three, isNewCluster: false));
    }

    [Fact]
    public void The_only_voter_campaigns_after_a_restart_unless_others_are_still_leaving()
    {
        var alone = ConfigurationState.OfVoters([2]);

        Assert.Equal([new NodeId(2)], Candidates(GroupId.Meta, alone, isNewCluster: false));
        Assert.Empty(Candidates(GroupId.Meta, alone with { VotersOutgoing = [1, 2, 3] }, isNewCluster: false));
    }

    [Fact]
    public void The_only_voter_leads_after_one_tick()
    {
        var group = new TestGroup(1, 0, options => options with { PreVote = true });

        group[1].Core.CampaignSoon();
        group.Pass(1);

        Assert.Equal(RaftRole.Leader, group[1].Core.Role);
    }

    [Fact]
    public void An_early_campaign_breaks_no_promise_to_a_leader()
    {
        var group = new TestGroup(3, 0, options => options with { PreVote = true }).Elect(1);
        group.Pass(3);
        group.Cut.Add(1);
        group.Sent.Clear();

        group[2].Core.CampaignSoon();
        group.Pass(9);

        Assert.DoesNotContain(group.Sent, message => message is PreVoteRequest or VoteRequest);
    }

    private static IEnumerable<NodeId> Candidates(GroupId group, ConfigurationState configuration, bool isNewCluster) =>
        Cluster.Members.Select(member => member.Id).Where(node => FirstCampaign.IsOwn(Cluster, group, configuration, node, isNewCluster));

    private static Member MemberOf(ulong id) =>
        new(new NodeId(id), $"n{id}", "", new NodeCapacity(500, 0, 0, 0), new NodeAddresses("127.0.0.1", 1, 2, 3, 4));
}
