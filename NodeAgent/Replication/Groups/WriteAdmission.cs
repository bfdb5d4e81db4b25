namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Admits one shard's writes against the memory limit, in order. Near the limit, a write waits for those in flight instead of failing on
/// an estimate, so it gets OOM exactly when Redis would: if the limit is exceeded before it runs. Use it on the raft loop's thread.
/// </summary>
internal sealed class WriteAdmission(MemoryBudget memory, int maxWaiting)
{
    private readonly Queue<ShardProposal> waiting = new();

    /// <summary>Starts the write, refuses it, or queues it.</summary>
    public void Submit(ShardProposal write, long now)
    {
        if (waiting.Count == 0 && !MustWait(write))
        {
            Decide(write, now);
        }
        else if (waiting.Count < maxWaiting)
        {
            waiting.Enqueue(write);
        }
        else
        {
            write.Fail(ProposalOutcome.Busy);
        }
    }

    /// <summary>Whether writes that take this much memory together would all be started, without waiting.</summary>
    public bool AdmitsAtOnce(long growthBytes) => waiting.Count == 0 && (growthBytes == 0 || memory.HasRoomFor(growthBytes));

    /// <summary>Decides the queued writes that no longer have to wait.</summary>
    public void Resume(long now)
    {
        while (waiting.TryPeek(out var write) && !MustWait(write))
        {
            Decide(waiting.Dequeue(), now);
        }
    }

    /// <summary>The replica no longer leads. No queued write was proposed, so each is routed again.</summary>
    public void RefuseAll()
    {
        while (waiting.TryDequeue(out var write))
        {
            write.Fail(ProposalOutcome.NotLeader);
        }
    }

    private bool MustWait(ShardProposal write) => write.GrowthBytes > 0 && memory.IsUndecided;

    private void Decide(ShardProposal write, long now)
    {
        if (write.GrowthBytes > 0 && memory.IsExceeded)
        {
            write.Fail(ProposalOutcome.OutOfMemory);
            return;
        }

        write.Admit(memory, now);
    }
}
