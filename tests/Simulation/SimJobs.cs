using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation;

/// <summary>
/// Runs half of one replica's writes as a transaction or script does: it takes a hold, reads the key, works for a while, and then
/// proposes. The ledger checks that the write is applied to exactly the value that was read. Other writes queue behind the holds.
/// </summary>
internal sealed class SimJobs(World world, SimShard replica)
{
    private const int MaxQueued = 16;
    private const int MaxWorkMs = 60;

    public SegmentHolds Holds { get; } = new(replica.Machine!, MaxQueued);

    /// <param name="done">True: applied. False: certainly not executed. Null: unknown.</param>
    public void Write(SimCommand command, SegmentId segment, Action<bool?> done)
    {
        if (world.Random.Next(2) == 0)
        {
            Propose(command.Encode(), segment, done);
            return;
        }

        SegmentHold? hold = null;
        hold = new SegmentHold(segment, granted =>
        {
            if (!granted)
            {
                done(false);
                return;
            }

            world.Ledger.OnReadByJob(command.Attempt, SimExecutor.Look(replica.Machine!.Segment(segment), command.Key));
            world.After(world.Random.Next(MaxWorkMs), () => replica.Node.WhenRunning(() => Commit(hold!, command.Encode(), done)));
        });
        Holds.Request(hold);
    }

    /// <summary>Proposes a plain write, behind the segment's hold if there is one.</summary>
    public void Propose(byte[] command, SegmentId segment, Action<bool?> done) =>
        new QueuedWrite(this, command, segment, done).Propose(world.Now);

    /// <summary>Proposes a job's writes if its hold is still valid, and ends the hold.</summary>
    public void Commit(SegmentHold hold, byte[] command, Action<bool?> done)
    {
        if (replica.Jobs != this)
        {
            // The node has crashed since.
            return;
        }

        var isValid = hold.IsValid || world.Options.Planted.HasFlag(Planted.CommitUnderInvalidHold);
        if (isValid && replica.Serves && replica.Core!.Term == hold.Term)
        {
            Append(command, hold.Segment, done);
        }
        else
        {
            done(false);
        }

        Holds.Release(hold, world.Now);
    }

    private void Append(byte[] command, SegmentId segment, Action<bool?> done)
    {
        if (!replica.Serves || !replica.ProposeTimed(ShardEntryCodec.Command(segment, command), done))
        {
            done(false);
        }
    }

    private sealed class QueuedWrite(SimJobs jobs, byte[] command, SegmentId segment, Action<bool?> done) : IQueuedWrite
    {
        public void Propose(long now)
        {
            if (!jobs.Holds.IsQueueing(segment))
            {
                jobs.Append(command, segment, done);
            }
            else if (!jobs.Holds.TryQueue(segment, this))
            {
                Refuse();
            }
        }

        public void Refuse() => done(false);
    }
}
