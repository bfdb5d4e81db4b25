using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.NodeAgent.State.Machines;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

/// <summary>From when on the leader of a target serves the segment that M has given to it.</summary>
public sealed class TargetOpensTests
{
    private const ulong Migration = 3;
    private static readonly ShardId Source = new(2);
    private static readonly ShardId Target = new(1);

    private readonly MachineScript target = new(owned: false);
    private readonly ShardLeaderCore leader;

    public TargetOpensTests()
    {
        leader = new ShardLeaderCore(target.Machine, 1, new MigrationOptions(), new CopyBudget(1, 0), 0);
        target.Apply(ShardEntryCodec.Importing(MachineScript.Segment, Migration, 0));
        target.Stream(Migration, MachineScript.Chunk(1, ("a", "1")));
        target.Stream(Migration, MachineScript.Marker(1, final: true, ("a", "1")));
    }

    [Fact]
    public void It_serves_when_its_Activate_stands_in_the_log_before_that_is_applied()
    {
        Assert.True(target.Replica.Ready);
        Push(MigrationPhase.CuttingOver, 0, 1);
        Assert.DoesNotContain(leader.TakeWork(1000).Proposals, IsActivate);

        Push(MigrationPhase.Retaining, 9, 2);
        var work = leader.TakeWork(2000);
        var activate = Assert.Single(work.Proposals, IsActivate);
        Assert.False(target.Replica.IsServedBy(Target));

        leader.OnTaken(activate);
        Assert.True(target.Replica.IsServedBy(Target));
        Assert.True(work.Decided);
        Assert.Contains(new ShardMessage(GroupId.Of(Target), GroupId.Of(Source), new TargetServes(Migration, MachineScript.Segment)), work.Messages);
        Assert.Equal(ApplyOutcome.Applied, target.Apply(activate));
        Assert.Equal(ApplyOutcome.Applied, target.Write("a", "2"));
    }

    [Fact]
    public void It_does_not_where_the_log_did_not_take_the_entry()
    {
        Push(MigrationPhase.Retaining, 9, 1);
        leader.OnRefused(Assert.Single(leader.TakeWork(1000).Proposals, IsActivate), 1000);
        Assert.False(target.Replica.IsServedBy(Target));
    }

    private static bool IsActivate(byte[] entry) => ShardEntryCodec.Head(entry).Kind == ShardEntryKind.Activate;

    private void Push(MigrationPhase phase, ulong epoch, ulong index) => leader.OnMessage(
        new ShardMessage(GroupId.Meta, GroupId.Of(Target), new RecordsPushed(
            index, [new MigrationOrder(Migration, MachineScript.Segment, Source, Target, 0, phase, true, false, true, epoch, false, false, false)], new CopyLimits(1, 1, false))), 1000);
}
