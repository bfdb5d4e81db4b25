namespace ShardConsole.NodeAgent.Raft;

/// <summary>Elections: who may campaign, who may vote, and what binds a voter.</summary>
internal sealed partial class RaftCore
{
    /// <summary>Campaigns in quick succession after a leader was suspected. Limited, so that a replica whose suspicion is wrong does not campaign for ever.</summary>
    private const int MaxCampaignsSoon = 5;

    /// <summary>
    /// True while this replica may not support any campaign, not even its own: because it leads, because its answer to a leader may be part of a lease, or because it has
    /// just started and does not know what it answered before.
    /// </summary>
    private bool BoundToOthers
    {
        get
        {
            if (Role == RaftRole.Leader)
            {
                return options.CheckQuorum;
            }

            if (peers.DecidesAlone)
            {
                return false;
            }

            if (JustRestarted)
            {
                return true;
            }

            // With leases the promise holds for a time, whatever has happened to the term since. Without them, a voter that no longer knows a leader is free.
            return options.LeaderLease
                ? options.CheckQuorum && clock < heardAt + options.ElectionMs
                : options.CheckQuorum && Leader != 0 && electionElapsed < options.ElectionTicks;
        }
    }

    /// <summary>Without leases an own campaign breaks no promise, so it is allowed while a leader is heard; only the campaigns of others are refused then.</summary>
    private bool IsFreeToCampaign => !BoundToOthers || (!options.LeaderLease && !JustRestarted);

    /// <summary>Its last campaign began because a leader went silent: not by a transfer, nor in a group that was starting.</summary>
    public bool HasLostLeader { get; private set; }

    private bool KnowsItsPast => log.LastIndex >= options.VotesFrom;

    private bool JustRestarted =>
        options.RestartGuard && startedWithHistory && !peers.DecidesAlone && clock < startedAt + options.ElectionMs;

    /// <summary>Campaigns at once, as after an election timeout. Ignored where it leads, may not lead, or is bound by what it answered to a leader.</summary>
    public void Campaign(long now)
    {
        Observe(now);
        if (IsFreeToCampaign)
        {
            StartElection();
        }
    }

    /// <summary>
    /// Campaigns at the next tick at which no promise forbids it, and retries soon. For a group that is known to have no leader.
    /// </summary>
    public void CampaignSoon() => (campaignsSoon, electionTimeoutTicks) = (MaxCampaignsSoon, 0);

    /// <summary>
    /// The leader's process seems to be gone, for example because the connection from it has ended. This shortens no promise: the replica campaigns, with a pre-vote, as soon as its own
    /// promise has run out, instead of up to one election timeout later. If that fails, it soon tries again. Ignored if it does not follow <paramref name="leader"/>; ends when it hears from a leader.
    /// </summary>
    public void SuspectLeader(ulong leader)
    {
        if (Role == RaftRole.Follower && Leader == leader && leader != 0)
        {
            campaignsSoon = MaxCampaignsSoon;
            electionTimeoutTicks = Math.Min(electionTimeoutTicks, options.ElectionTicks + options.Random.Next(2));
        }
    }

    /// <summary>
    /// A follower that has reason to believe that its leader is gone supports others' campaigns at once. Where leaders hold leases the promise stands until
    /// its time is over, so this is ignored, as it is where this does not follow.
    /// </summary>
    public void ForgetLeader()
    {
        if (Role == RaftRole.Follower && !options.LeaderLease)
        {
            Leader = 0;
        }
    }

    private void StartElection()
    {
        if (!MayCampaign())
        {
            return;
        }

        if (campaignsSoon > 0)
        {
            // Voters whose promise lasts a little longer do not answer at all, so try again soon.
            campaignsSoon--;
            electionTimeoutTicks = DrawTimeout();
        }

        if (options.PreVote)
        {
            BecomePreCandidate();
            AskForVotes(forced: false);
        }
        else
        {
            BecomeCandidate(forced: false);
        }
    }

    /// <summary>The leader asked for it and has given up its lease: no pre-vote, and voters may forget what they promised to it.</summary>
    private void StartForcedElection()
    {
        if (MayCampaign())
        {
            BecomeCandidate(forced: true);
        }
    }

    private bool MayCampaign() => Role != RaftRole.Leader && IsFitToLead();

    private bool IsFitToLead() => KnowsItsPast && peers.MayLead(Id) && log.PendingSnapshot is null && !HasUnappliedConfiguration();

    /// <summary>Whether a change of the configuration is committed and not yet applied. It already decides who votes, so campaigning by the old one could elect two leaders.</summary>
    private bool HasUnappliedConfiguration() => HoldsConfiguration(log.Applied + 1, log.Commit);

    private bool HoldsConfiguration(ulong from, ulong last)
    {
        while (from <= last)
        {
            var page = log.Read(from, last + 1, options.MaxMessageBytes);
            for (var i = 0; i < page.Count; i++)
            {
                if (page[i].Kind != EntryKind.Normal)
                {
                    return true;
                }
            }

            from += (ulong)page.Count;
        }

        return false;
    }

    private void BecomePreCandidate()
    {
        // The term and the vote stay: a pre-vote promises nothing.
        Role = RaftRole.PreCandidate;
        Leader = 0;
        peers.ResetVotes();
        Trace("BecomePreCandidate");
    }

    private void BecomeCandidate(bool forced)
    {
        HasLostLeader = !forced && heardAt is not null;

        // A forced election continues the history of a running leader, so the next term is unused.
        BeginTerm(!forced && options.UnixMs is { } unixMs ? ElectionTerm.Next(Term, unixMs(), options.Random) : Term + 1);
        vote = Id;
        Role = RaftRole.Candidate;
        Trace("BecomeCandidate");
        AskForVotes(forced);
    }

    private void AskForVotes(bool forced)
    {
        var (index, term) = (log.LastIndex, log.LastTerm);
        foreach (var voter in peers.Voters)
        {
            // The own vote counts once it is persisted. The questions wait for that too: they name entries that a crash could still take away.
            var (list, pre) = (voter == Id ? own : late, Role == RaftRole.PreCandidate);
            list.Add((voter == Id, pre) switch
            {
                (true, true) => new PreVoteResponse(Id, Id, Term + 1, false),
                (true, false) => new VoteResponse(Id, Id, Term, false),
                (false, true) => new PreVoteRequest(Id, voter, Term + 1, index, term),
                (false, false) => new VoteRequest(Id, voter, Term, index, term, forced),
            });
        }
    }

    private void BecomeFollower(ulong term, ulong leader)
    {
        if (Role == RaftRole.Leader)
        {
            // What was proposed in the term that ends still goes out in it: it may yet be committed.
            MakeAppends();
        }

        BeginTerm(term);
        Role = RaftRole.Follower;
        Leader = leader;
        Trace("BecomeFollower");
    }

    /// <summary>
    /// Raft draws from one to two election timeouts, so that a leader that is slow is not deposed and candidates seldom meet (section 5.2). Where the leader is known to be gone and
    /// the first campaign failed, candidates only have to miss each other: a vote takes a few round trips.
    /// </summary>
    private int DrawTimeout() => campaignsSoon > 0
        ? 1 + options.Random.Next(Math.Max(2, options.ElectionTicks / 2))
        : options.ElectionTicks + options.Random.Next(options.ElectionTicks);

    private void BeginTerm(ulong term)
    {
        if (Term != term)
        {
            (Term, vote) = (term, 0);
        }

        Leader = 0;
        electionElapsed = 0;
        heartbeatElapsed = 0;
        electionTimeoutTicks = DrawTimeout();
        transferTo = 0;
        pendingConfigurationIndex = 0;
        uncommittedBytes = 0;
        CommittedInTerm = false;
        leaseGivenUp = false;
        LeaseUntil = 0;
        HeardCommit = 0;
        broadcastOwed = appendsOwed = roundOwed = false;
        readQueue.Clear();
        leftInTerm.Clear();
        rounds.BeginTerm();
        peers.Reset(Id, log.LastIndex, log.StableIndex);
    }
}
