using ShardConsole.NodeAgent.Raft;
using ShardConsole.Unit.NodeAgent.Raft;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>When followers hear what is committed, where nobody waits for it there.</summary>
public sealed class CommitNoticeTests
{
    [Fact]
    public void Followers_hear_what_is_committed_with_the_next_entries_or_tick_and_not_in_a_message_of_its_own()
    {
        var group = new TestGroup(3, with: o => o with { DeferCommitNotices = true, HeartbeatTicks = 5 }).Elect(1);
        group.Sent.Clear();
        group[1].Propose("a");
        group.Settle();

        Assert.Equal([2UL, 3UL], group.Sent.OfType<AppendRequest>().Select(m => m.To));
        Assert.Equal(["a"], group[1].Texts);
        Assert.Empty(group[2].Texts);

        group[1].Propose("b");
        group.Settle();
        Assert.Equal(["a"], group[2].Texts);

        group.Pass(1);
        Assert.Equal(["a", "b"], group[2].Texts);
    }

    [Fact]
    public void A_change_of_the_configuration_is_told_at_once_also_to_the_replica_that_it_removes()
    {
        var group = new TestGroup(3, with: o => o with { DeferCommitNotices = true }).Elect(1);

        Assert.True(group[1].Core.TryPropose(EntryKind.ConfigurationV2, ConfigurationChange.Remove(3).Encode(), out _, out _));
        group.Settle();

        Assert.All(group.All, r => Assert.False(r.Core.Configuration.Contains(3)));
    }

    [Fact]
    public void A_leader_that_handed_over_while_it_wrote_hears_how_its_last_entry_ended_though_it_is_removed_before_it_answers()
    {
        var group = new TestGroup(3, with: o => o with { DeferCommitNotices = true }).Elect(1);
        group[1].Propose("w");
        var writing = group[1].Core.TakeReady();
        group[2].Core.Step(writing.Early.Single(m => m.To == 2), group.Now);
        group[2].Work().ForEach(m => group[1].Core.Step(m, group.Now));
        group[1].Core.TransferLeadership(2, group.Now);
        group[2].Core.Step(group[1].Core.TakeEarly().OfType<TimeoutNowRequest>().Single(), group.Now);

        // The others go on without the first, whose disk is slow: it takes what comes and answers nothing.
        var toFirst = group.SettleWithout(1);
        Assert.True(group[2].Core.TryPropose(EntryKind.ConfigurationV2, ConfigurationChange.Remove(1).Encode(), out _, out _));
        toFirst.AddRange(group.SettleWithout(1));
        Assert.False(group[2].Core.Configuration.Contains(1));

        toFirst.ForEach(m => group[1].Core.Step(m, group.Now));
        group[1].Persist(writing);
        group[1].Core.Advance(writing);
        group.Settle();
        Assert.Equal(["w"], group[1].Texts);
    }
}
