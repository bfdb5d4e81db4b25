using System.Buffers;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>A client's write on its way: from the connection's thread to the loop, through the log, and back as a reply.</summary>
internal sealed class ShardProposal(ShardReplica replica, ShardEntryKind kind, SegmentId segment, ReadOnlyMemory<byte> body, IProposalWaiter waiter)
    : ILoopProposal, IEntryWaiter, IQueuedWrite
{
    private MemoryBudget? reservedIn;

    /// <summary>RESP version of the reply.</summary>
    public int Protocol => waiter.Protocol;

    /// <summary>Memory that is reserved while the write is in flight; 0 if the memory limit does not apply to it.</summary>
    public long GrowthBytes { get; init; }

    /// <inheritdoc/>
    public void Begin(long now) => replica.Admission.Submit(this, now);

    /// <summary>The memory limit allows the write: reserves its memory and proposes it.</summary>
    public void Admit(MemoryBudget memory, long now)
    {
        Reserve(memory);
        Propose(now);
    }

    /// <summary>Counts the write's memory until it ends.</summary>
    public void Reserve(MemoryBudget memory)
    {
        memory.Reserve(GrowthBytes);
        reservedIn = memory;
    }

    /// <summary>Proposes an admitted write, unless a job, a repair or a leader transfer holds it back; they call this again.</summary>
    public void Propose(long now)
    {
        if (!replica.IsServing)
        {
            Fail(ProposalOutcome.NotLeader);
            return;
        }

        if (replica.Holds.IsQueueing(segment) && kind != ShardEntryKind.Flush)
        {
            if (!replica.Holds.TryQueue(segment, this))
            {
                Fail(ProposalOutcome.Busy);
            }

            return;
        }

        if (replica.Checking is { IsHolding: true } checking && checking.TryHold(this, kind, segment))
        {
            return;
        }

        if (replica.TryHoldBack(this))
        {
            return;
        }

        Append(now);
    }

    /// <summary>Appends the write to the log.</summary>
    public void Append(long now)
    {
        if (!replica.TryPropose(kind, segment, body.Span, this, now))
        {
            Fail(ProposalOutcome.Busy);
        }
    }

    /// <inheritdoc/>
    public void Refuse() => Overwritten();

    /// <summary>The entry was applied.</summary>
    public void Applied(bool executed, ArrayBufferWriter<byte> reply) =>
        Complete(executed ? ProposalOutcome.Applied : ProposalOutcome.NotOwned, reply.WrittenSpan);

    /// <inheritdoc/>
    public void Lost() => Fail(ProposalOutcome.Unknown);

    /// <inheritdoc/>
    public void Overwritten() => Fail(ProposalOutcome.NotLeader);

    /// <summary>Ends the write without a reply of its command.</summary>
    public void Fail(ProposalOutcome outcome) => Complete(outcome, default);

    private void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply)
    {
        reservedIn?.Release(GrowthBytes);
        waiter.Complete(outcome, reply);
    }
}
