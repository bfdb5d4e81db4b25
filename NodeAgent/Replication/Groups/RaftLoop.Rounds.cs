using ShardConsole.NodeAgent.Raft;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>One round: what came in, the tick, the cores' work, the batch.</summary>
internal sealed partial class RaftLoop
{
    private void Round()
    {
        Rounds++;
        allTouched |= applyBudget.HasDeferred;
        applyBudget.BeginRound();
        var taken = TakeItems(options.MaxItemsPerRound);
        ApplyCommitted();
        Applied?.Invoke();
        StepFirst();
        TakeMore(taken);
        var now = Now;
        if (now >= nextTick)
        {
            nextTick = Math.Max(nextTick + options.TickMs, now);
            allTouched = true;

            // The first group gets freed memory and the apply budget first, so the groups take turns.
            if (order.Count > 1)
            {
                order.Add(order[0]);
                order.RemoveAt(0);
            }

            foreach (var group in order)
            {
                group.Core.Tick(now);
                group.OnTick(now);
            }

            Ticked?.Invoke(now);
        }

        Gather(now);
        outbox.FlushAll();
        Applied?.Invoke();
    }

    /// <summary>Asks the leaders that have something to say or to propose before their groups' entries are taken, and before the loop waits for clients.</summary>
    private void StepFirst()
    {
        for (var i = 0; i < first.Count; i++)
        {
            first[i].AfterStep(Now);
        }

        first.Clear();
    }

    /// <summary>Lets others run who are in the middle of bringing more; a commit that waits for it is shared by all.</summary>
    private void TakeMore(int taken)
    {
        if (taken == 0 || writerBusy)
        {
            return;
        }

        // Other nodes wait for what was just written here, and not for this node's clients.
        outbox.FlushAll();
        gather.Begin(NowMicros);
        int more;
        do
        {
            _ = Thread.Yield();
            more = TakeItems(options.MaxItemsPerRound - taken);
            taken += more;
        }
        while (gather.WaitsOn(NowMicros, more > 0) && !writerBusy && taken < options.MaxItemsPerRound);
    }

    private int TakeItems(int limit)
    {
        var taken = 0;
        var now = Now;
        while (taken < limit && inbox.TryDequeue(out var item))
        {
            taken += Take(item, now);
        }

        return taken;
    }

    // Returns the number of items that it stands for.
    private int Take(in Item item, long now)
    {
        // What is no message of one group may concern any of them.
        allTouched |= item.What is not null;
        switch (item.What)
        {
            case ILoopProposal proposal:
                gather.Proposed(proposal.Count);
                proposal.Begin(now);
                return proposal.Count;
            case null:
                Interlocked.Decrement(ref waitingMessages);
                if (groups.TryGetValue(item.Group, out var replica))
                {
                    replica.Receive(item.Message!, Now);
                    touched.Add(replica);
                    allTouched |= touched.Count >= order.Count;
                }

                break;
            case PersistedMark:
                FinishBatch(item.Failure);
                break;
            case Action action:
                action();
                break;
        }

        return 1;
    }

    private void ApplyCommitted()
    {
        foreach (var group in allTouched ? order : touched)
        {
            ApplyCommitted(group);
        }
    }

    /// <summary>What is committed and persisted is applied also while the next batch is being written: nobody waits for the disk twice.</summary>
    private void ApplyCommitted(GroupReplica group)
    {
        while (!Defers(group) && group.Core.TakeCommitted() is { Count: > 0 } committed)
        {
            Apply(group, committed);
            group.Core.NoteApplied(committed);
        }
    }

    private void Apply(GroupReplica group, IReadOnlyList<Entry> committed)
    {
        var (waiting, began) = (group.WaitingCount, committed.Count > 0 ? NowMicros : 0);
        group.ApplyAll(committed);
        gather.Answered(waiting - group.WaitingCount);
        applyBudget.Spend(committed.Count > 0 ? NowMicros - began : 0);
    }

    // The meta group's entries are cheap, and every node routes by them.
    private bool Defers(GroupReplica group) => group.Id != GroupId.Meta && applyBudget.Defers(group.BacklogBytes);

    private void Gather(long now)
    {
        StepFirst();

        // Of many idle groups a heartbeat's answer concerns few; to look at all of them costs more than the rest of such a round.
        foreach (var group in allTouched ? order : touched)
        {
            // What a leader proposes in its own step belongs to this round: nothing else would wake the loop for it before the next tick.
            do
            {
                GatherOf(group);
                group.AfterStep(now);
            }
            while (group.Outstanding is null ? group.Core.HasReady && !Defers(group) : group.Core.HasEarly);
        }

        touched.Clear();
        first.Clear();
        allTouched = false;
        Submit();
    }

    private void GatherOf(GroupReplica group)
    {
        outbox.Send(group.Id, group.Core.TakeEarly());
        ApplyCommitted(group);
        while (group.Outstanding is null && group.Core.HasReady)
        {
            var ready = group.Core.TakeReady();
            group.Outstanding = ready;
            group.Confirmed(ready.Reads);
            outbox.Send(group.Id, ready.Early);
            if (ready.MustSync)
            {
                toPersist.Add(group);
                break;
            }

            Finish(group, ready);
            if (Defers(group))
            {
                break;
            }
        }
    }

    private void Submit()
    {
        if (writerBusy || (toPersist.Count == 0 && steps.Count == 0))
        {
            return;
        }

        persisting.Clear();
        persisting.AddRange(toPersist);
        toPersist.Clear();
        writing.Clear();
        appendedAt = persisting.Count > 0 ? Now : appendedAt;
        if (steps.Count > 0)
        {
            var least = Now - appendedAt >= options.QuietAfterMs ? options.CheckpointBytesAhead : options.StepBytesPerBatch;
            var room = Math.Max(least, persisting.Sum(g => g.Outstanding!.Entries.InPlace().DataBytes()));
            for (var bytes = 0L; steps.TryPeek(out var step) && (writing.Count == 0 || bytes + step.Bytes <= room); bytes += step.Bytes)
            {
                writing.Add(steps.Dequeue());
            }
        }

        writerBusy = true;
        Batches++;
        gather.Submitted(NowMicros);
        writer.Write(persisting, writing);
    }

    private void FinishBatch(Exception? failure)
    {
        writerBusy = false;
        gather.Written(NowMicros);
        if (failure is not null)
        {
            throw new IOException("The store has failed permanently; this node no longer acknowledges writes.", failure);
        }

        foreach (var group in persisting)
        {
            Finish(group, group.Outstanding!);
        }

        persisting.Clear();
        foreach (var step in writing)
        {
            step.Written();
        }

        writing.Clear();
    }

    private void Finish(GroupReplica group, Ready ready)
    {
        group.Persisted(ready);
        outbox.Send(group.Id, ready.Late);
        Apply(group, ready.Committed);
        group.Outstanding = null;
        group.Core.Advance(ready);
    }
}
