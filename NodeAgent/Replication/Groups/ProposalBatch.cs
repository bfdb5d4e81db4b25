using System.Buffers;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Shard;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// One proposal for the writes that a connection sends to a shard together. They are admitted and appended as a whole, as consecutive
/// entries with one waiter. If any of them might have to wait or be refused, each becomes a <see cref="ShardProposal"/> instead.
/// </summary>
internal sealed class ProposalBatch(ShardReplica replica, MemoryBudget memory, ClientWrite[] writes, IBatchWaiter waiter)
    : ILoopProposal, IEntryWaiter
{
    private long reservedBytes;
    private int ended;

    /// <inheritdoc/>
    public int Count => writes.Length;

    /// <inheritdoc/>
    public void Begin(long now)
    {
        var growthBytes = 0L;
        foreach (var write in writes)
        {
            growthBytes += GrowthOf(write);
        }

        if (replica.Admission.AdmitsAtOnce(growthBytes) && replica.TryPropose(writes, this, now))
        {
            reservedBytes = growthBytes;
            memory.Reserve(growthBytes);
            return;
        }

        foreach (var write in writes)
        {
            new ShardProposal(replica, ShardEntryKind.Command, write.Segment, write.Command, write) { GrowthBytes = GrowthOf(write) }
                .Begin(now);
        }
    }

    /// <summary>Applies the entries of its next writes, and completes those. Quick neighbours in one segment share its lock.</summary>
    public void Apply(ReadOnlySpan<Entry> entries, ArrayBufferWriter<byte> reply)
    {
        var next = writes.AsSpan(ended, entries.Length);
        var applied = 0;
        try
        {
            while (applied < next.Length)
            {
                var first = next[applied];
                lock (replica.Gate(first.Segment))
                {
                    do
                    {
                        Apply(entries[applied], next[applied], reply);
                    }
                    while (++applied < next.Length && first.IsQuick && next[applied].IsQuick && next[applied].Segment == first.Segment);
                }
            }
        }
        finally
        {
            // An exception stops the raft loop, and no client may be left waiting.
            foreach (var write in next[applied..])
            {
                write.Record(ProposalOutcome.Unknown, default);
            }

            Complete(next.Length);
        }
    }

    /// <inheritdoc/>
    public void Refuse() => Fail(ProposalOutcome.NotLeader);

    /// <inheritdoc/>
    public void Lost() => Fail(ProposalOutcome.Unknown);

    /// <inheritdoc/>
    public void Overwritten() => Fail(ProposalOutcome.NotLeader);

    /// <summary>Ends all writes that have not been applied.</summary>
    public void Fail(ProposalOutcome outcome)
    {
        foreach (var write in writes.AsSpan(ended))
        {
            write.Record(outcome, default);
        }

        Complete(writes.Length - ended);
    }

    private void Apply(in Entry entry, ClientWrite write, ArrayBufferWriter<byte> reply)
    {
        reply.ResetWrittenCount();
        var began = write.IsQuick ? 0 : replica.Work.Now;
        var wasExecuted = replica.Machine.Apply(entry, write.Protocol, reply).Outcome == ApplyOutcome.Applied;
        if (began != 0)
        {
            write.Charge(ProcessorTime.Of(replica.Work.Now - began));
        }

        write.Record(wasExecuted ? ProposalOutcome.Applied : ProposalOutcome.NotOwned, reply.WrittenSpan);
    }

    private long GrowthOf(ClientWrite write) => write.MayAddData ? memory.Estimate(write.Command.Length, write.ExtraBytes) : 0;

    private void Complete(int count)
    {
        ended += count;

        // Only a batch that the raft loop has begun holds a reservation, so other threads never touch the budget.
        if (ended == writes.Length && reservedBytes > 0)
        {
            memory.Release(reservedBytes);
        }

        waiter.Complete(writes.AsSpan(ended - count, count));
    }
}
