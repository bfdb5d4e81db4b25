using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Unit.NodeAgent.Raft;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class SuccessionTests
{
    [Theory]
    [InlineData(3, false, new ulong[] { 3 })]
    [InlineData(3, true, new ulong[] { 3 })]
    [InlineData(0, false, new ulong[] { 0 })]
    [InlineData(0, true, new ulong[] { 2, 3 })]
    public void An_impaired_peer_succeeds_only_a_leader_that_must_leave(ulong healthy, bool mustLeave, ulong[] successors)
    {
        var group = new TestGroup(3).Elect(1);

        Succession.Begin(group[1].Core, group.Now, peer => peer == healthy, mustLeave);

        Assert.Contains(group[1].Core.TransferTarget, successors);
    }
}
