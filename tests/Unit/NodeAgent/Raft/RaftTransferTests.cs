using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.Unit.NodeAgent.Raft;

/// <summary>Leadership that is handed over while something else is under way.</summary>
public sealed class RaftTransferTests
{
    [Fact]
    public void A_joint_configuration_is_left_by_whoever_leads_after_leadership_was_handed_over()
    {
        var group = new TestGroup(3, others: 1).Elect(1);
        Assert.True(group[1].Core.TryPropose(EntryKind.ConfigurationV2, Joint(4).Encode(), out _, out var index));

        // It is committed, and the target has all there is, when leadership is handed over: what the old leader still added the target would lack.
        group.Cut.Add(2);
        while (group[1].Core.Commit < index)
        {
            Exchange(group, 1, 3);
        }

        group[1].Core.TransferLeadership(3, group.Now);
        group[1].Work();
        Assert.Equal(index, group[1].Core.LastIndex);

        group.Cut.Clear();
        group.Pass(30);
        Assert.All(group.All, r => Assert.Equal("voters=(1 2 3 4)", r.Core.Configuration.ToString()));
    }

    [Fact]
    public void A_target_that_was_restarted_takes_over_all_the_same()
    {
        var group = new TestGroup(3).Elect(1);
        group.Pass(2);
        group[3].Restart();

        group[3].Core.Step(new TimeoutNowRequest(1, 3, 1), group.Now);

        Assert.Equal((RaftRole.Candidate, 2UL), (group[3].Core.Role, group[3].Core.Term));
    }

    [Fact]
    public void A_leader_that_is_named_as_its_own_successor_takes_proposals_again()
    {
        var group = new TestGroup(3).Elect(1);
        group.Cut.Add(3);
        Assert.True(group[1].Propose("a"));
        group.Settle();
        group[1].Core.TransferLeadership(3, group.Now);
        Assert.False(group[1].Propose("b"));

        group[1].Core.TransferLeadership(1, group.Now);

        Assert.True(group[1].Propose("b"));
    }

    private static ConfigurationChange Joint(ulong added) => new(ConfigurationTransition.JointImplicit, [new(ConfigurationChangeKind.AddVoter, added)]);

    /// <summary>One Ready of each, delivered between the two alone.</summary>
    private static void Exchange(TestGroup group, params ulong[] both)
    {
        foreach (var id in both)
        {
            var core = group[id].Core;
            if (!core.HasReady)
            {
                continue;
            }

            var ready = core.TakeReady();
            group[id].Persist(ready);
            core.Advance(ready);
            foreach (var message in ready.Early.Concat(ready.Late).Where(m => both.Contains(m.To)))
            {
                group[message.To].Core.Step(message, group.Now);
            }
        }
    }
}
