namespace ShardConsole.NodeAgent.Raft;

/// <summary>The work owed to the world, and its acknowledgement.</summary>
internal sealed partial class RaftCore
{
    private List<RaftMessage> early = [];
    // Responses pile up while the disk hangs. A dropped one counts as a lost message.
    private const int MaxLateHeartbeats = 256;
    private List<RaftMessage> late = [];
    private List<RaftMessage> own = [];
    private List<ReadState> reads = [];
    private List<RaftMessage> ownOutstanding = [];
    private Ready? outstanding;
    private HardState persisted;
    private HardState handed;

    /// <summary>True where <see cref="TakeReady"/> has something to say; false while one is outstanding.</summary>
    public bool HasReady => outstanding is null
        && (log.HasUnstable || log.HasCommitted || HasEarly || late.Count > 0 || own.Count > 0 || reads.Count > 0
            || log.PendingSnapshot is not null || Current != handed);

    /// <summary>True where <see cref="TakeEarly"/> may have something to say.</summary>
    public bool HasEarly => early.Count > 0 || roundOwed || broadcastOwed || appendsOwed;

    private HardState Current => new(Term, vote, log.Commit);

    /// <summary>Everything that is owed now. Carry it out in its order, then call <see cref="Advance"/> before the next.</summary>
    public Ready TakeReady()
    {
        if (outstanding is not null)
        {
            throw new InvalidOperationException("A Ready is outstanding; Advance it before the next is taken.");
        }

        var current = Current;
        if (current.Commit != handed.Commit)
        {
            Trace("Commit");
        }

        var ready = new Ready(
            current == handed ? null : current,
            log.Unstable,
            log.PendingSnapshot,
            log.Committed(options.MaxCommittedBytes),
            TakeEarly(),
            TakeSent(ref late),
            TakeReads(),
            log.HasUnstable || log.PendingSnapshot is not null || (current.Term, current.Vote) != (handed.Term, handed.Vote));
        (ownOutstanding, own) = (own, ownOutstanding);
        handed = current;
        return outstanding = ready;
    }

    /// <summary>Messages that depend on nothing that is not yet persisted; may be asked while a Ready is outstanding, so that heartbeats do not wait for a disk.</summary>
    public IReadOnlyList<RaftMessage> TakeEarly()
    {
        if (roundOwed)
        {
            Beat();
        }

        MakeAppends();
        return TakeSent(ref early);
    }

    /// <summary>Read-index requests that were confirmed; may be asked while a Ready is outstanding.</summary>
    public IReadOnlyList<ReadState> TakeReads() => Take(ref reads);

    /// <summary>
    /// Committed entries that are persisted here, also while a Ready is outstanding: who waits for them must not wait for the next write of the disk as well. Apply them in
    /// order, then call <see cref="NoteApplied"/>, before anything else is asked of this core. Changes of the configuration, and what lies behind them, come with a Ready.
    /// </summary>
    public IReadOnlyList<Entry> TakeCommitted()
    {
        if (!log.HasCommitted || outstanding is { Committed.Count: > 0 })
        {
            return [];
        }

        var entries = log.Read(log.Applied + 1, Math.Min(log.Commit, log.StableIndex) + 1, options.MaxCommittedBytes);
        var read = entries.InPlace();
        for (var i = 0; i < read.Length; i++)
        {
            if (read[i].Kind != EntryKind.Normal)
            {
                return read[..i].ToArray();
            }
        }

        return entries;
    }

    /// <summary>True from the step that accepts a snapshot until its <see cref="Ready"/> is advanced.</summary>
    public bool IsInstallingSnapshot => log.PendingSnapshot is not null;

    /// <summary>The driver has applied what <see cref="TakeCommitted"/> answered.</summary>
    public void NoteApplied(IReadOnlyList<Entry> committed) => FinishApply(committed);

    /// <summary>The driver has persisted, sent and applied what <paramref name="ready"/> says.</summary>
    public void Advance(Ready ready)
    {
        if (!ReferenceEquals(ready, outstanding))
        {
            throw new InvalidOperationException("Advance wants the Ready that was taken last.");
        }

        outstanding = null;
        persisted = ready.HardState ?? persisted;
        log.StableTo(ready.Entries);
        if (ready.Snapshot is { } mark)
        {
            log.SnapshotInstalled(mark);
        }

        ApplyChanges(ready.Committed);
        foreach (var vote in ownOutstanding)
        {
            Step(vote, clock);
        }

        ownOutstanding.Clear();
        AcknowledgeOwn();
        FinishApply(ready.Committed);
    }

    private IReadOnlyList<RaftMessage> TakeSent(ref List<RaftMessage> list)
    {
        var sent = Take(ref list);
        if (options.Trace is not null)
        {
            foreach (var message in sent)
            {
                Trace("Send", message);
            }
        }

        return sent;
    }

    private static IReadOnlyList<T> Take<T>(ref List<T> list)
    {
        if (list.Count == 0)
        {
            return [];
        }

        var taken = list;
        list = [];
        return taken;
    }

    private void ApplyChanges(IReadOnlyList<Entry> committed)
    {
        foreach (ref readonly var entry in committed.InPlace())
        {
            if (entry.Kind != EntryKind.Normal)
            {
                ApplyChange(entry);
            }
        }
    }

    /// <summary>A leader counts its own log only as far as it is persisted; the only voter commits by this alone.</summary>
    private void AcknowledgeOwn()
    {
        if (Role == RaftRole.Leader && peers.Find(Id) is { } self && self.MaybeUpdate(log.StableIndex))
        {
            MaybeCommit();
        }
    }

    private void FinishApply(IReadOnlyList<Entry> committed)
    {
        if (committed.Count > 0)
        {
            log.AppliedTo(committed[^1].Index);
            uncommittedBytes = Math.Max(0, uncommittedBytes - committed.InPlace().DataBytes());
        }

        MaybeLeaveJoint();
    }
}
