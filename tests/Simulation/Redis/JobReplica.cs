using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation.Redis;

/// <summary>A simulated replica as transactions and scripts see it, until its node crashes.</summary>
internal sealed class JobReplica(SimShard shard, SimJobs jobs) : IShardReplica
{
    private const int MaxDelayMs = 30;

    private readonly Lock gate = new();

    public ShardId Shard => shard.Shard;

    public ulong ServingTerm => shard.Serves ? shard.Core!.Term : 0;

    public long GroupTimeMs => shard.TimeMs;

    public bool IsOutOfMemory => false;

    public NodeId Leader => throw new NotSupportedException();

    public bool FreshFollower => throw new NotSupportedException();

    public TimeSpan? Following => throw new NotSupportedException();

    /// <summary>Stands for a hand-over between threads: runs the action after a random delay, unless the node has crashed.</summary>
    public void Post(Action action) => shard.World.After(shard.World.Random.Next(MaxDelayMs), () => shard.Node.WhenRunning(() =>
    {
        if (shard.Jobs == jobs)
        {
            action();
        }
    }));

    public bool HoldsLease(ulong term, long timestamp) => ServingTerm == term && shard.HoldsLease;

    /// <summary>As for the simulator's plain reads, only a lease counts.</summary>
    public void ConfirmLeadership(ulong term, Action<bool> done) => done(false);

    public SegmentReplica Segment(SegmentId segment) => shard.Machine!.Segment(segment);

    public Lock Gate(SegmentId segment) => gate;

    public void Hold(SegmentHold hold) => jobs.Holds.Request(hold);

    public void Release(SegmentHold hold) => Post(() => jobs.Holds.Release(hold, shard.World.Now));

    public void Commit(SegmentHold hold, ReadOnlyMemory<byte> command, IProposalWaiter waiter) =>
        Post(() => jobs.Commit(hold, command.ToArray(), done => waiter.Complete(Outcome(done), default)));

    public void Propose(ClientWrite[] writes, IBatchWaiter waiter) =>
        Array.ForEach(writes, write => Propose(write.Segment, write.Command, write.MayAddData, write));

    public void Propose(SegmentId segment, ReadOnlyMemory<byte> command, bool mayAddData, IProposalWaiter waiter) =>
        jobs.Propose(command.ToArray(), segment, done => waiter.Complete(Outcome(done), default));

    public void ProposeFlush(IReadOnlyList<SegmentId> segments, IProposalWaiter waiter) => throw new NotSupportedException();

    public void ProposeExpire(SegmentId segment, ReadOnlyMemory<byte> key, IProposalWaiter waiter) => throw new NotSupportedException();

    private static ProposalOutcome Outcome(bool? done) => done switch
    {
        true => ProposalOutcome.Applied,
        false => ProposalOutcome.NotOwned,
        null => ProposalOutcome.Unknown,
    };
}
