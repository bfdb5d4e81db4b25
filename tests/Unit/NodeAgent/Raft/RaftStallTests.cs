using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.Unit.NodeAgent.Raft;

/// <summary>Replica 1 leads. A stalled replica neither ticks nor steps, and the others get a report at each tick.</summary>
public sealed class RaftStallTests
{
    private const int MaxSilenceMs = 5000;

    private readonly TestGroup group = new TestGroup(3, 0, o => o with { PreVote = true, CheckQuorum = true, LeaderLease = true }).Elect(1);

    [Theory]
    [InlineData(1UL, 1UL)]
    [InlineData(1UL, 2UL)]
    [InlineData(2UL, 3UL)]
    public void A_stall_costs_the_leader_its_lease_but_not_its_term(ulong stalled, ulong alsoStalled)
    {
        var term = group[1].Core.Term;

        Stall(40, stalled, alsoStalled);
        Assert.True(group[1].Core.LeaseUntil < group.Now);
        group.Pass(30);

        Assert.DoesNotContain(group.Sent, message => message is PreVoteRequest);
        Assert.Equal((1UL, term), (group.Leader.Core.Id, group.Leader.Core.Term));
        Assert.True(group[1].Core.LeaseUntil > group.Now);
    }

    [Fact]
    public void A_leader_that_stalls_beyond_the_limit_is_replaced()
    {
        Stall(100, 1);

        Assert.NotEqual(1UL, group.Leader.Core.Id);
    }

    [Fact]
    public void A_leader_whose_connection_was_lost_is_not_waited_for()
    {
        group[2].Core.SuspectLeader(1);

        Stall(40, 1);

        Assert.Equal(2UL, group.Leader.Core.Id);
    }

    [Fact]
    public void A_stalled_follower_does_not_delay_the_replacement_of_a_dead_leader()
    {
        group.Cut.Add(1);

        Stall(25, 3);

        Assert.Contains(group.Sent, message => message is PreVoteRequest { From: 2 });
    }

    private void Stall(int ticks, params ulong[] stalled)
    {
        group.Sent.Clear();
        group.Cut.UnionWith(stalled);
        for (var i = 0; i < ticks; i++)
        {
            group.Now += 100;
            foreach (var core in group.All.Select(replica => replica.Core).Where(core => !stalled.Contains(core.Id)))
            {
                Array.ForEach(stalled, peer => core.ReportStall(peer, group.Now, MaxSilenceMs));
                core.Tick(group.Now);
            }

            group.Settle();
        }

        group.Cut.ExceptWith(stalled);
    }
}
