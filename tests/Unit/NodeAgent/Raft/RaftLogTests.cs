using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.Unit.NodeAgent.Raft;

public sealed class RaftLogTests
{
    [Fact]
    public void An_applied_entry_is_not_written_again_when_a_later_one_of_its_batch_was_replaced()
    {
        var replica = TestReplica.Of(1, 3);
        Entry[] batch = [new(1, 1, EntryKind.Normal, default), new(1, 2, EntryKind.Normal, default), new(1, 3, EntryKind.Normal, default)];
        replica.Core.Step(new AppendRequest(2, 1, 1, 0, 0, batch, 1), 0);
        var ready = replica.Core.TakeReady();
        replica.Core.Step(new AppendRequest(3, 1, 2, 2, 1, [new Entry(2, 3, EntryKind.Normal, default)], 1), 0);
        replica.Persist(ready);
        replica.Core.Advance(ready);

        Assert.Equal(1UL, replica.Core.Applied);
        Assert.Equal([(2UL, 3UL)], replica.Core.TakeReady().Entries.Select(entry => (entry.Term, entry.Index)));
    }
}
