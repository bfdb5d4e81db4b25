using ShardConsole.NodeAgent.Coordination.AntiEntropy;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.State.Machines;

namespace ShardConsole.Unit.NodeAgent.Coordination.AntiEntropy;

/// <summary>An accepted request to drop an orphan ends with an outcome, and has no effect afterwards.</summary>
public sealed class OrphanDropTests
{
    private readonly MachineScript script = new(owned: false);
    private readonly OrphanCore core;

    public OrphanDropTests()
    {
        script.Apply(ShardEntryCodec.Importing(MachineScript.Segment, 30, 0));
        core = new OrphanCore(script.Machine, term: 1, periodMs: 0);
        _ = AskMetaGroup();
        Assert.True(core.TryDrop(MachineScript.Segment));
    }

    [Fact]
    public void A_drop_ends_when_its_entry_is_applied()
    {
        Assert.Null(core.TryEndDrop(MachineScript.Segment, givesUp: false));
        var entry = Assert.Single(AskMetaGroup());
        Assert.Null(core.TryEndDrop(MachineScript.Segment, givesUp: false));

        script.Apply(entry);

        Assert.Equal(DropOutcome.Dropped, core.TryEndDrop(MachineScript.Segment, givesUp: false));
        Assert.Empty(core.Orphans);
    }

    [Fact]
    public void An_unconfirmed_drop_does_not_run_later()
    {
        Assert.Equal(DropOutcome.Unconfirmed, core.TryEndDrop(MachineScript.Segment, givesUp: true));
        Assert.Empty(AskMetaGroup());
    }

    [Fact]
    public void A_proposed_drop_that_is_not_applied_has_an_unknown_outcome()
    {
        Assert.Single(AskMetaGroup());
        Assert.Equal(DropOutcome.Unknown, core.TryEndDrop(MachineScript.Segment, givesUp: true));
    }

    [Fact]
    public void A_denied_drop_spares_a_later_orphan_of_the_segment()
    {
        Assert.Empty(AskMetaGroup(isMigrating: true));
        Assert.Equal(DropOutcome.NoOrphan, core.TryEndDrop(MachineScript.Segment, givesUp: false));
        Assert.Empty(AskMetaGroup());
    }

    private IReadOnlyList<byte[]> AskMetaGroup(bool isMigrating = false)
    {
        var question = core.Look(0)!;
        var row = new OwnerRow(question.Held[0], new ShardId(2), isMigrating);
        return core.OnAnswer(new OwnersAnswer(question.Group, 1, question.Question, [row]), 0).Drops;
    }
}
