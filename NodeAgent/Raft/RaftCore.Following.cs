namespace ShardConsole.NodeAgent.Raft;

/// <summary>What a follower does with the messages of its leader.</summary>
internal sealed partial class RaftCore
{
    private void Follow(ulong leader)
    {
        if (Role == RaftRole.Leader)
        {
            throw new RaftInvariantException($"Replica {leader} leads term {Term}, which replica {Id} leads.");
        }

        if (Role != RaftRole.Follower)
        {
            BecomeFollower(Term, leader);
        }

        if (campaignsSoon > 0)
        {
            campaignsSoon = 0;
            electionTimeoutTicks = DrawTimeout();
        }

        Leader = leader;
        electionElapsed = 0;
        heardAt = clock;
    }

    private void TakeAppend(AppendRequest m)
    {
        HeardCommit = Math.Max(HeardCommit, m.Commit);
        if (m.PrevIndex <= log.Commit)
        {
            RequireAgreement(m.From, m.PrevIndex, m.PrevTerm);
            foreach (var entry in m.Entries)
            {
                RequireAgreement(m.From, entry.Index, entry.Term);
            }
        }

        if (m.PrevIndex < log.Commit)
        {
            late.Add(new AppendResponse(Id, m.From, Term, log.Commit, false, 0, 0));
            return;
        }

        if (!log.Matches(m.PrevIndex, m.PrevTerm))
        {
            // Both sides skip whole terms: here everything newer than the term that the leader has there, at the leader everything newer than the hint.
            var (index, term) = log.LastAtMost(Math.Min(m.PrevIndex, log.LastIndex), m.PrevTerm);
            late.Add(new AppendResponse(Id, m.From, Term, m.PrevIndex, true, index, term));
            return;
        }

        log.Merge(m.Entries);
        var matched = m.PrevIndex + (ulong)m.Entries.Count;
        log.CommitTo(Math.Min(m.Commit, matched));
        late.Add(new AppendResponse(Id, m.From, Term, matched, false, 0, 0));
    }

    private void TakeHeartbeat(HeartbeatRequest m)
    {
        if (m.Commit > log.LastIndex)
        {
            throw new RaftInvariantException(
                $"{m.Commit} is committed, but the log ends at {log.LastIndex}: entries that were acknowledged are missing.")
            {
                HeldBy = m.From,
            };
        }

        HeardCommit = Math.Max(HeardCommit, m.LeaderCommit);
        log.CommitTo(m.Commit);
        var answer = new HeartbeatResponse(Id, m.From, Term, m.Round);

        // The answer is a promise in this term, so the term has to be on disk first. If it already is, the answer does not wait.
        if (persisted.Term == Term)
        {
            early.Add(answer);
        }
        else if (late.Count < MaxLateHeartbeats)
        {
            late.Add(answer);
        }
    }

    private void TakeSnapshot(SnapshotRequest m)
    {
        RequireAgreement(m.From, m.Mark.Index, m.Mark.Term);
        var index = TryRestore(m.Mark) ? log.LastIndex : log.Commit;
        late.Add(new AppendResponse(Id, m.From, Term, index, false, 0, 0));
    }

    /// <summary>
    /// A leader has every committed entry, unless a voter forgot what it had acknowledged. Accepting its log would then acknowledge
    /// entries that this replica lacks, and lose the last copy of its own.
    /// </summary>
    private void RequireAgreement(ulong leader, ulong index, ulong term)
    {
        if (index > log.Commit)
        {
            return;
        }

        // Terms never fall along a log, so the last committed one bounds those of compacted entries.
        var contradicts = log.TermOf(index) is { } own ? term != own : term > log.TermOf(log.Commit);
        if (contradicts)
        {
            throw new RaftInvariantException($"Leader {leader} has term {term} at entry {index}, which contradicts the committed entry.")
            {
                HeldBy = Id,
            };
        }
    }

    private bool TryRestore(SnapshotMark mark)
    {
        // A snapshot from before this replica was added is accepted too: the entries behind it will add the replica.
        if (mark.Index <= log.Commit)
        {
            return false;
        }

        if (log.Matches(mark.Index, mark.Term))
        {
            // The log already holds that entry. Nothing has to be replaced, but everything up to it is committed.
            log.CommitTo(mark.Index);
            return false;
        }

        log.Restore(mark);
        configurationIndex = mark.Index;
        peers.Change(mark.Configuration, log.LastIndex);
        return true;
    }
}
