using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Gives transactions and scripts the exclusive right to propose a segment's next entry. A hold first queues the segment's new writes,
/// and is granted when all its earlier entries are applied. An entry that is proposed under a valid hold follows those directly in this
/// leader's log, so every replica applies it to exactly the state that its author has read. Pure; one per shard replica.
/// </summary>
/// <param name="maxQueued">The most writes that may wait behind one hold.</param>
internal sealed class SegmentHolds(ShardMachine machine, int maxQueued)
{
    private readonly ulong[] lastProposed = new ulong[machine.Segments.Count];
    private readonly List<SegmentHold> holds = [];

    /// <summary>Whether no hold is requested or granted.</summary>
    public bool IsEmpty => holds.Count == 0;

    /// <summary>Adds a request, which <see cref="Advance"/> decides. Those for one segment are granted in order.</summary>
    public void Request(SegmentHold hold) => holds.Add(hold);

    /// <summary>Whether new writes of the segment must go to <see cref="TryQueue"/>.</summary>
    public bool IsQueueing(SegmentId segment) => holds.Count > 0 && First(segment) is { Term: > 0 };

    /// <summary>Whether a job is reading the segment, so that any entry for it would invalidate its work.</summary>
    public bool IsGranted(SegmentId segment) => holds.Count > 0 && First(segment) is { IsValid: true };

    /// <summary>Queues a write until the hold ends. False if the queue is full.</summary>
    public bool TryQueue(SegmentId segment, IQueuedWrite write)
    {
        var queued = First(segment)!.Queued;
        if (queued.Count >= maxQueued)
        {
            return false;
        }

        queued.Add(write);
        return true;
    }

    /// <summary>Must be told of every entry that this replica proposes. Those that cannot be queued invalidate a granted hold.</summary>
    public void OnProposed(ShardEntryKind kind, SegmentId segment, ulong index)
    {
        if (kind == ShardEntryKind.Flush)
        {
            Array.Fill(lastProposed, index);
            holds.ForEach(static hold => hold.IsValid = false);
        }
        else if (kind is not (ShardEntryKind.Check or ShardEntryKind.End))
        {
            // Those two change no data and no owner. A job that they refused could be overtaken by the next one of its pipeline.
            lastProposed[segment.Value] = index;
            if (holds.Count > 0 && First(segment) is { } hold)
            {
                hold.IsValid = false;
            }
        }
    }

    /// <summary>Ends a hold, unless it has ended already, and resumes the writes behind it in order.</summary>
    public void Release(SegmentHold hold, long now) => End(hold).ForEach(write => write.Propose(now));

    /// <summary>The replica is going away: ends all holds, and refuses the writes behind them.</summary>
    public void RefuseAll()
    {
        foreach (var hold in holds.ToArray())
        {
            End(hold).ForEach(write => write.Refuse());
        }
    }

    /// <summary>Begins, grants and ends holds. Call it after every step of the replica.</summary>
    /// <param name="servingTerm">0 if the replica does not serve.</param>
    /// <param name="lastIndex">The end of the log.</param>
    /// <param name="mayBegin">False while writes wait elsewhere: those that come later would overtake them.</param>
    public void Advance(ulong servingTerm, ulong lastIndex, bool mayBegin, long now)
    {
        if (holds.Count == 0)
        {
            return;
        }

        // An index from an earlier term may lie beyond a log that has been truncated since. This comes first, because a release
        // below proposes queued writes past lastIndex.
        foreach (var hold in holds)
        {
            lastProposed[hold.Segment.Value] = Math.Min(lastProposed[hold.Segment.Value], lastIndex);
        }

        foreach (var hold in holds.ToArray())
        {
            if (servingTerm == 0 || (hold.Term != 0 && hold.Term != servingTerm) || (hold.WasGranted && !hold.IsValid))
            {
                Release(hold, now);
                continue;
            }

            if (hold.Term == 0 && mayBegin && First(hold.Segment) == hold)
            {
                hold.Term = servingTerm;
            }

            if (hold is { Term: > 0, WasGranted: false } && machine.AppliedIndex >= lastProposed[hold.Segment.Value])
            {
                Grant(hold, now);
            }
        }
    }

    private List<IQueuedWrite> End(SegmentHold hold)
    {
        hold.IsValid = false;
        if (!holds.Remove(hold))
        {
            return [];
        }

        if (!hold.WasGranted)
        {
            hold.Decided(false);
        }

        return hold.Queued;
    }

    private void Grant(SegmentHold hold, long now)
    {
        if (machine.Segment(hold.Segment).State != SegmentState.Owned)
        {
            Release(hold, now);
            return;
        }

        hold.WasGranted = hold.IsValid = true;
        hold.Decided(true);
    }

    private SegmentHold? First(SegmentId segment)
    {
        foreach (var hold in holds)
        {
            if (hold.Segment == segment)
            {
                return hold;
            }
        }

        return null;
    }
}

/// <summary>A write that waits behind a hold. One of its methods is called, once.</summary>
internal interface IQueuedWrite
{
    void Propose(long now);

    /// <summary>The write is certainly not executed.</summary>
    void Refuse();
}

/// <summary>One request of <see cref="SegmentHolds"/>.</summary>
/// <param name="decided">Called once, on the raft loop: true if granted, false if the segment is not served here. Must not block.</param>
internal sealed class SegmentHold(SegmentId segment, Action<bool> decided)
{
    private volatile bool isValid;

    public SegmentId Segment => segment;

    public Action<bool> Decided => decided;

    /// <summary>The term in which it began to queue writes; 0 before.</summary>
    public ulong Term { get; set; }

    public bool WasGranted { get; set; }

    /// <summary>It is granted, and no entry has been proposed for its segment since. May be read on any thread.</summary>
    public bool IsValid { get => isValid; set => isValid = value; }

    public List<IQueuedWrite> Queued { get; } = [];
}
