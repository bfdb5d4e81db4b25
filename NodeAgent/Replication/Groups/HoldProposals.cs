namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Carries the request for a hold to the raft loop.</summary>
internal sealed class HoldRequest(ShardReplica replica, SegmentHold hold) : ILoopProposal
{
    /// <inheritdoc/>
    public void Begin(long now)
    {
        replica.Holds.Request(hold);

        // Also reaches a replica that has been removed from the loop, and is never stepped again.
        if (replica.ServingTerm == 0)
        {
            replica.Holds.Release(hold, now);
        }
    }

    /// <inheritdoc/>
    public void Refuse() => hold.Decided(false);
}

/// <summary>
/// Proposes the writes that were prepared under a hold, and ends the hold. They bypass <see cref="WriteAdmission"/>, where they could
/// wait for memory that the writes behind their own hold have reserved; their job has checked the limit.
/// </summary>
internal sealed class HoldCommit(ShardReplica replica, SegmentHold hold, ShardProposal writes, MemoryBudget memory) : ILoopProposal
{
    /// <inheritdoc/>
    public void Begin(long now)
    {
        if (hold.IsValid && replica.IsServing && replica.Core.Term == hold.Term && replica.Core.TransferTarget == 0)
        {
            writes.Reserve(memory);
            writes.Append(now);
        }
        else
        {
            writes.Fail(ProposalOutcome.NotLeader);
        }

        replica.Holds.Release(hold, now);
    }

    /// <inheritdoc/>
    public void Refuse() => writes.Refuse();
}
