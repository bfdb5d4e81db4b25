using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>
/// Runs the jobs of each segment in order. All jobs that wait when a hold is granted share its draft and its log entry, so a contended
/// key gets more jobs per commit, not retries. Thread-safe.
/// </summary>
/// <param name="post">Runs a batch on a worker, later. Never blocks.</param>
internal sealed class JobQueues(ClientServices services, Action<Action<JobWorker>> post)
{
    // A batch takes no further job beyond these, since plain writes wait behind it.
    private const int BatchBytes = 1 << 20;
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(5);

    private readonly Lock gate = new();

    // A queue exists exactly while a hold is requested or in use for it.
    private readonly Dictionary<(IShardReplica Replica, SegmentId Segment), Queue<JobRun>> queues = [];
    private Task deferred = Task.CompletedTask;

    /// <summary>Queues a job. The waiter is told as if it had proposed a write.</summary>
    public void Submit(IShardReplica replica, SegmentId segment, int slot, IAtomicJob job, string name, IProposalWaiter waiter)
    {
        var run = new JobRun(services, job, name, slot, waiter);
        lock (gate)
        {
            if (queues.TryGetValue((replica, segment), out var queue))
            {
                queue.Enqueue(run);
                return;
            }

            queues[(replica, segment)] = new Queue<JobRun>([run]);
        }

        RequestHold(replica, segment);
    }

    private void RequestHold(IShardReplica replica, SegmentId segment)
    {
        SegmentHold? hold = null;
        hold = new SegmentHold(segment, granted =>
        {
            if (granted)
            {
                post(worker => RunBatch(worker, replica, hold!));
            }
            else
            {
                RefuseAll(replica, segment);
            }
        });
        replica.Hold(hold);
    }

    private void RunBatch(JobWorker worker, IShardReplica replica, SegmentHold hold)
    {
        var batch = new List<JobRun>();

        // Socket threads then do not wait for a segment's lock.
        Interlocked.Increment(ref services.LongReads);
        try
        {
            using var draft = new SegmentDraft(worker, replica, hold);
            RunJobs(worker, draft, QueueOf(replica, hold.Segment), batch);
            Commit(worker, replica, hold, draft.Writes, batch);
        }
        catch (JobInterruptedException)
        {
            // The jobs behind them are refused too, so that none overtakes an earlier one of its connection.
            replica.Release(hold);
            Complete(batch, ProposalOutcome.NotOwned);
            RefuseAll(replica, hold.Segment);
            return;
        }
        finally
        {
            Interlocked.Decrement(ref services.LongReads);
        }

        lock (gate)
        {
            if (queues[(replica, hold.Segment)].Count == 0)
            {
                queues.Remove((replica, hold.Segment));
                return;
            }
        }

        RequestHold(replica, hold.Segment);
    }

    private void RunJobs(JobWorker worker, SegmentDraft draft, Queue<JobRun> queue, List<JobRun> batch)
    {
        // A job that arrives later must not join: its client may have watched a key after this draft wrote it.
        int waiting;
        lock (gate)
        {
            waiting = queue.Count;
        }

        var (began, replyBytes) = (services.Clock.GetTimestamp(), 0L);
        do
        {
            lock (gate)
            {
                batch.Add(queue.Dequeue());
            }

            if (!batch[^1].TryRun(worker, draft))
            {
                return;
            }

            replyBytes += batch[^1].ReplyBytes;
        }
        while (batch.Count < waiting && draft.Bytes + draft.Writes.Bytes + replyBytes < BatchBytes
            && services.Clock.GetElapsedTime(began) < BatchTime);
    }

    private void Commit(JobWorker worker, IShardReplica replica, SegmentHold hold, WriteBatch writes, List<JobRun> batch)
    {
        if (writes.Count > 0)
        {
            replica.Commit(hold, writes.Encode(worker.Encoder), new BatchWaiter(this, batch));
            return;
        }

        // Like any read, these need no log entry, only proof that this node still led after they ran.
        replica.Release(hold);
        if (replica.HoldsLease(hold.Term, services.Clock.GetTimestamp()))
        {
            Complete(batch, ProposalOutcome.Applied);
        }
        else
        {
            replica.ConfirmLeadership(hold.Term, leads => Complete(batch, leads ? ProposalOutcome.Applied : ProposalOutcome.NotLeader));
        }
    }

    private void Complete(List<JobRun> batch, ProposalOutcome outcome)
    {
        if (outcome != ProposalOutcome.Applied || !batch.Exists(run => run.HasDeferred))
        {
            batch.ForEach(run => run.Complete(outcome));
            return;
        }

        // Off the raft loop, and in the order of the commits.
        lock (gate)
        {
            deferred = deferred.ContinueWith(
                _ => batch.ForEach(run =>
                {
                    run.RunDeferred();
                    run.Complete(outcome);
                }),
                TaskScheduler.Default);
        }
    }

    private Queue<JobRun> QueueOf(IShardReplica replica, SegmentId segment)
    {
        lock (gate)
        {
            return queues[(replica, segment)];
        }
    }

    private void RefuseAll(IShardReplica replica, SegmentId segment)
    {
        Queue<JobRun>? refused;
        lock (gate)
        {
            queues.Remove((replica, segment), out refused);
        }

        Complete([.. refused!], ProposalOutcome.NotOwned);
    }

    private sealed class BatchWaiter(JobQueues queues, List<JobRun> batch) : IProposalWaiter
    {
        public int Protocol => 2;

        public void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply) => queues.Complete(batch, outcome);
    }
}
