using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// A write that is proposed in a batch. It ends in one of two ways: alone, by <see cref="Complete"/>, or by <see cref="Record"/>
/// followed by the batch's <see cref="IBatchWaiter.Complete"/>. Its properties must not change until then.
/// </summary>
internal abstract class ClientWrite : IProposalWaiter
{
    public SegmentId Segment { get; protected set; }

    /// <summary>The command as it goes into the log.</summary>
    public ReadOnlyMemory<byte> Command { get; protected set; }

    /// <summary>Whether the memory limit applies to it.</summary>
    public bool MayAddData { get; protected set; }

    /// <summary>Whether its cost is independent of a collection's size, so that it may share a lock for which readers wait.</summary>
    public bool IsQuick { get; protected set; }

    /// <inheritdoc/>
    public int Protocol { get; protected set; }

    /// <inheritdoc/>
    public long ExtraBytes { get; set; }

    /// <inheritdoc/>
    public abstract void Charge(long cpuTicks);

    /// <inheritdoc/>
    public abstract void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply);

    /// <summary>Stores the result without waking the client. It may run under a segment's lock, and must not take another.</summary>
    public abstract void Record(ProposalOutcome outcome, ReadOnlySpan<byte> reply);
}

/// <summary>Waits for the writes of a batch.</summary>
internal interface IBatchWaiter
{
    /// <summary>These writes have recorded their results. Must not block or throw.</summary>
    void Complete(ReadOnlySpan<ClientWrite> writes);
}
