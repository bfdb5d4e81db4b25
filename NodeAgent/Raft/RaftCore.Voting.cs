namespace ShardConsole.NodeAgent.Raft;

/// <summary>Votes: who is granted one, and what is learnt from the answers.</summary>
internal sealed partial class RaftCore
{
    private void AnswerPreVote(PreVoteRequest m)
    {
        var grant = KnowsItsPast && (vote == m.From || (vote == 0 && Leader == 0) || m.Term > Term) && log.IsUpToDate(m.LastIndex, m.LastTerm);
        AddPreVoteResponse(m.From, grant ? m.Term : Term, !grant);
    }

    private void AnswerVote(VoteRequest m)
    {
        var grant = KnowsItsPast && (vote == m.From || (vote == 0 && Leader == 0)) && log.IsUpToDate(m.LastIndex, m.LastTerm);
        if (grant)
        {
            vote = m.From;
            electionElapsed = 0;
        }

        late.Add(new VoteResponse(Id, m.From, Term, !grant, log.Commit, log.TermOf(log.Commit) ?? 0));
    }

    private void AddPreVoteResponse(ulong to, ulong term, bool rejected) =>
        late.Add(new PreVoteResponse(Id, to, term, rejected, log.Commit, log.TermOf(log.Commit) ?? 0));

    /// <summary>
    /// A candidate learns from a voter's answer that a configuration change in its own log is committed; that is true whoever says it. Without this a group could be stuck, after a
    /// leader that removed itself is gone before the others know that the removal is committed: (1) they still need its vote, (2) its log may be longer than theirs, so it refuses,
    /// (3) it may not lead itself. Nobody could be elected.
    /// </summary>
    private void LearnCommit(RaftMessage message)
    {
        var (index, term) = message switch
        {
            PreVoteResponse m => (m.Commit, m.CommitTerm),
            VoteResponse m => (m.Commit, m.CommitTerm),
            _ => (0UL, 0UL),
        };
        if (index > log.Commit && Role != RaftRole.Leader && log.Matches(index, term) && HoldsConfiguration(log.Commit + 1, index))
        {
            log.CommitTo(index);
        }
    }

    /// <summary>
    /// Whether this log lacks an entry that a voter has committed. Such a candidate can win only if a voter was restored from an old
    /// copy, and it would then stop the replicas that have the entry.
    /// </summary>
    private bool LacksCommitted(ulong index, ulong term) => index > log.LastIndex || (log.TermOf(index) is { } own && own != term);

    private void CountVote(ulong from, bool rejected, RaftRole campaigningAs)
    {
        if (Role != campaigningAs)
        {
            return;
        }

        switch (peers.Record(from, !rejected))
        {
            // A configuration that came into force during the campaign has removed this replica. As leader it could propose nothing, and would keep others from leading.
            case VoteResult.Won when !peers.MayLead(Id): BecomeFollower(Term, 0); break;
            case VoteResult.Won when Role == RaftRole.PreCandidate: BecomeCandidate(forced: false); break;
            case VoteResult.Won: BecomeLeader(); break;
            case VoteResult.Lost: BecomeFollower(Term, 0); break;
        }
    }
}
