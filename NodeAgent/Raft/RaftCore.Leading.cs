namespace ShardConsole.NodeAgent.Raft;

/// <summary>What a leader does with proposals and the answers of its followers.</summary>
internal sealed partial class RaftCore
{
    private bool broadcastOwed;
    private bool appendsOwed;
    private bool roundOwed;

    /// <summary>
    /// Appends to the leader's log. False: not the leader, transferring, over the uncommitted limit, or a configuration change that does not fit now;
    /// certainly not executed. A configuration change is the encoded <see cref="ConfigurationChange"/>; one at a time.
    /// </summary>
    public bool TryPropose(EntryKind kind, ReadOnlyMemory<byte> data, out ulong term, out ulong index)
    {
        (term, index) = (Term, log.LastIndex + 1);
        if (!TakesProposal(data.Length) || (kind != EntryKind.Normal && !AcceptsChange(kind, data.Span)))
        {
            return false;
        }

        Append(kind, data);
        return true;
    }

    /// <summary>Appends all the entries, as normal ones from <paramref name="first"/> on, or none of them.</summary>
    public bool TryPropose(ReadOnlySpan<ReadOnlyMemory<byte>> entries, out ulong term, out ulong first)
    {
        (term, first) = (Term, log.LastIndex + 1);
        var bytes = 0L;
        foreach (var data in entries)
        {
            bytes += data.Length;
        }

        if (!TakesProposal(bytes))
        {
            return false;
        }

        foreach (var data in entries)
        {
            Append(EntryKind.Normal, data);
        }

        return true;
    }

    /// <summary>The last entry that a leader knows every replica to have; 0 on other replicas.</summary>
    public ulong ReplicatedEverywhere()
    {
        var index = Role == RaftRole.Leader ? log.LastIndex : 0;
        foreach (var peer in peers.All)
        {
            index = Math.Min(index, peer.Match);
        }

        return index;
    }

    /// <summary>A message to <paramref name="peer"/> may be lost: probe from what is certain instead of streaming on.</summary>
    public void ReportUnreachable(ulong peer)
    {
        if (Role == RaftRole.Leader && peers.Find(peer) is { State: ProgressState.Replicate } progress)
        {
            progress.BecomeProbe();
        }
    }

    /// <summary>The transfer of a snapshot's data to <paramref name="peer"/> has ended. Has to be called if it failed; the append response shows a success anyway.</summary>
    public void ReportSnapshot(ulong peer, bool succeeded)
    {
        if (Role != RaftRole.Leader || peers.Find(peer) is not { State: ProgressState.Snapshot } progress)
        {
            return;
        }

        if (succeeded)
        {
            progress.BecomeProbe();
        }
        else
        {
            progress.SnapshotFailed();
        }

        // Paused until the follower answers: the snapshot if it arrived, the next heartbeat if it did not.
        progress.FlowPaused = true;
    }

    private void BecomeLeader()
    {
        BeginTerm(Term);
        Role = RaftRole.Leader;
        campaignsSoon = 0;
        Leader = Id;
        Trace("BecomeLeader");
        if (peers.Find(Id) is { } self)
        {
            self.BecomeReplicate();
            self.RecentlyActive = true;
        }

        // The entries that are not applied yet may contain a change of the configuration. Scanning them costs more than waiting until all are applied.
        pendingConfigurationIndex = log.LastIndex;
        Append(EntryKind.Normal, default);
        UpdateLease();
        roundOwed = options.LeaderLease;
    }

    private void Append(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        var index = log.LastIndex + 1;
        log.Add(new Entry(Term, index, kind, data));
        uncommittedBytes += data.Length;
        broadcastOwed = true;
        if (kind != EntryKind.Normal)
        {
            pendingConfigurationIndex = index;
        }

        Trace(kind == EntryKind.Normal ? "Replicate" : "ChangeConf");
    }

    // One proposal is always taken, or one larger than the limit could never be made; an empty one costs nothing.
    private bool TakesProposal(long bytes) => Role == RaftRole.Leader && transferTo == 0 && peers.Find(Id) is not null
        && (uncommittedBytes == 0 || bytes == 0 || uncommittedBytes + bytes <= options.MaxUncommittedBytes);

    private void TakeAppendResponse(AppendResponse m)
    {
        var peer = peers.Find(m.From)!;
        peer.RecentlyActive = true;
        if (m.Rejected)
        {
            TakeRejection(peer, m);
            return;
        }

        if (m.Index > log.LastIndex)
        {
            // The follower has committed entries that the majority has lost. No entry has term 0, so this probe contradicts them:
            // the follower stops and keeps them, while the majority goes on.
            early.Add(new AppendRequest(Id, m.From, Term, m.Index, 0, [], 0));
            return;
        }

        if (!peer.MaybeUpdate(m.Index) && !(peer.Match == m.Index && peer.State == ProgressState.Probe))
        {
            return;
        }

        if (peer.State == ProgressState.Probe || (peer.State == ProgressState.Snapshot && peer.Match + 1 >= log.FirstIndex))
        {
            peer.BecomeReplicate();
        }
        else if (peer.State == ProgressState.Replicate)
        {
            peer.Inflight.FreeTo(m.Index);
        }

        _ = MaybeCommit();
        Owe(peer, !options.DeferCommitNotices && peer.CanUseCommit(log.Commit) ? AppendDebt.Always : AppendDebt.IfEntries);
        MaybeFinishTransfer(peer);
    }

    private void TakeRejection(Progress peer, AppendResponse m)
    {
        var hint = m.HintTerm > 0 ? log.LastAtMost(m.HintIndex, m.HintTerm).Index : m.HintIndex;
        if (!peer.MaybeDecrease(m.Index, hint))
        {
            return;
        }

        if (peer.State == ProgressState.Replicate)
        {
            peer.BecomeProbe();
        }

        Owe(peer, AppendDebt.Always);
    }

    /// <summary>Commits what a quorum holds, if that is an entry of this term (Raft's 5.4.2); older ones are committed with it.</summary>
    private bool MaybeCommit()
    {
        var index = peers.CommittedIndex();
        if (index <= log.Commit || log.TermOf(index) is not { } entryTerm || !options.Rules.MayCommit(entryTerm, Term))
        {
            return false;
        }

        // Changes of the configuration and a term's first commit are told at once: for a replica that is removed it is the last that it hears.
        var isAwaited = !CommittedInTerm || pendingConfigurationIndex > log.Commit;
        log.CommitTo(index);
        CommittedInTerm = true;
        if (isAwaited || !options.DeferCommitNotices)
        {
            broadcastOwed = true;
        }

        return true;
    }

    /// <summary>Tells the commit index to followers that have got no entries since it last rose.</summary>
    private void TellCommit()
    {
        foreach (var peer in peers.All)
        {
            if (peer.Id != Id && peer.CanUseCommit(log.Commit))
            {
                Owe(peer, AppendDebt.Always);
            }
        }
    }

    private void Owe(Progress peer, AppendDebt debt)
    {
        if (debt > peer.Debt)
        {
            peer.Debt = debt;
        }

        appendsOwed = true;
    }
}
