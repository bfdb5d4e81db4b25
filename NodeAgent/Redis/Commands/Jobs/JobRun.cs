using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>A job on its way from the queue to its reply.</summary>
internal sealed class JobRun(ClientServices services, IAtomicJob job, string name, int slot, IProposalWaiter waiter)
{
    private byte[] reply = [];
    private int heldBytes;
    private List<byte[]> deferred = [];
    private bool hasWrites;

    public int ReplyBytes => reply.Length;

    public bool HasDeferred => deferred.Count > 0;

    /// <summary>Runs the job. False if it failed: its writes are not recorded, but the draft has them and must not be used again.</summary>
    public bool TryRun(JobWorker worker, SegmentDraft? draft)
    {
        var (context, before) = (new JobContext(worker, draft, slot), draft?.Writes.Count ?? 0);
        try
        {
            job.Run(context, waiter.Protocol, worker.Reply);

            // Pipelined scripts must not pile up replies beyond the node's limit.
            services.ReplyMemory.Hold(worker.Reply.Length, anyway: worker.Reply.Length <= ReplyBuffer.KeptBytes);
            (reply, heldBytes) = (worker.Reply.Written.ToArray(), worker.Reply.Length);
            (deferred, hasWrites) = (context.Deferred, draft?.Writes.Count > before);
            return true;
        }
        catch (Exception e) when (e is not (JobInterruptedException or SlotNeededException))
        {
            draft?.Writes.Truncate(before);
            var error = e is JobFailedException or ReplyTooLargeException ? e.Message : $"ERR Nothing was changed: {e.Message}";
            reply = JobReplies.Error(job.OnFailed(error));
            return false;
        }
        finally
        {
            worker.Reply.Clear();
            context.Timer.Stop(name, waiter);
        }
    }

    /// <summary>Runs the node commands that had to wait for the commit. Their replies were given in advance.</summary>
    public void RunDeferred()
    {
        foreach (var command in deferred)
        {
            var args = DecodedCommand.Of(command);
            _ = services.Commands.Find(args)!.Node!(JobReplies.DetachedClient(services), args, new RespWriter(null, 2));
        }
    }

    /// <summary>Tells the waiter how the job's batch ended.</summary>
    public void Complete(ProposalOutcome outcome)
    {
        // A job that wrote nothing can run again, whatever became of the others' writes.
        outcome = outcome == ProposalOutcome.Unknown && !hasWrites ? ProposalOutcome.NotLeader : outcome;
        services.ReplyMemory.Release(heldBytes);
        waiter.Complete(outcome, outcome == ProposalOutcome.Applied ? reply : default);
    }
}
