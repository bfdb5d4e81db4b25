using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.Unit.NodeAgent.Raft;

/// <summary>A voter has forgotten entries that it acknowledged, so the replicas disagree on what is committed.</summary>
public sealed class RaftLostWritesTests
{
    [Theory]
    [InlineData(1, 5, 1)]
    [InlineData(1, 3, 3)]
    [InlineData(1, 1, 5)]
    [InlineData(3, 5, 1)]
    [InlineData(3, 1, 5)]
    public void Only_the_returning_replica_stops_and_the_leader_keeps_its_term(int lostElections, int lostWrites, int laterWrites)
    {
        var group = new RestoredGroup();
        LoseWrites(group, lostElections, lostWrites);
        group.Start(2, 3);
        group.Write(Texts("later", laterWrites));
        var term = group.Leader.Core.Term;

        group.Start(1);

        Assert.Equal(term, group.Leader.Core.Term);
        AssertBothHistoriesSurvive(group, lostWrites, laterWrites);
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(1, 5)]
    public void Only_the_returning_replica_stops_although_the_clock_was_set_back(int lostWrites, int laterWrites)
    {
        var group = new RestoredGroup();
        LoseWrites(group, elections: 1, lostWrites);
        group.EpochMs -= 3_600_000;
        group.Start(2, 3);
        group.Write(Texts("later", laterWrites));

        group.Start(1);

        AssertBothHistoriesSurvive(group, lostWrites, laterWrites);
    }

    [Fact]
    public void A_leader_that_has_reused_the_term_keeps_serving_and_stops_the_replica_that_has_committed_more()
    {
        var group = new RestoredGroup(hasClock: false);
        LoseWrites(group, elections: 1, writes: 5);
        group.Start(2, 3);
        group.Write(Texts("later", 1));
        Assert.Equal(group[1].Core.Term, group.Leader.Core.Term);

        group.Start(1);

        AssertBothHistoriesSurvive(group, lostWrites: 5, laterWrites: 1);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(9, 3)]
    public void A_candidate_does_not_count_a_voter_whose_committed_entry_it_lacks(ulong commit, ulong commitTerm)
    {
        var candidate = TestReplica.Of(1, 3, new HardState(5, 0, 4), 1, 5, 5, 5).Lead(now: 0);

        // The first campaign was ignored, because the replica had just started.
        candidate.Lead(now: 2000);

        candidate.Answer(new VoteResponse(2, 1, candidate.Core.Term, false, commit, commitTerm), 2000);
        Assert.Equal(RaftRole.Candidate, candidate.Core.Role);

        candidate.Answer(new VoteResponse(3, 1, candidate.Core.Term, false, 4, 5), 2000);
        Assert.Equal(RaftRole.Leader, candidate.Core.Role);
    }

    [Theory]
    [InlineData("entry")]
    [InlineData("probe")]
    [InlineData("snapshot")]
    public void A_replica_whose_committed_entries_a_leader_lacks_stops_before_it_acknowledges(string kind)
    {
        var holder = TestReplica.Of(1, 3, new HardState(2, 0, 4), 1, 2, 2, 2);
        RaftMessage message = kind switch
        {
            "entry" => new AppendRequest(2, 1, 3, 2, 2, [new Entry(3, 3, EntryKind.Normal, default)], 2),
            "probe" => new AppendRequest(2, 1, 3, 4, 3, [], 4),
            _ => new SnapshotRequest(2, 1, 3, new SnapshotMark(3, 3, ConfigurationState.OfVoters([1, 2, 3]))),
        };

        Assert.Equal(1UL, Assert.Throws<RaftInvariantException>(() => holder.Answer(message)).HeldBy);
    }

    [Fact]
    public void A_replica_that_has_lost_entries_names_the_leader_that_has_them()
    {
        var restored = TestReplica.Of(1, 3, new HardState(2, 0, 2), 1, 2);

        Assert.Equal(2UL, Assert.Throws<RaftInvariantException>(() => restored.Answer(new HeartbeatRequest(2, 1, 2, 9, 9, 1))).HeldBy);
    }

    private static List<string> Texts(string prefix, int count) => [.. Enumerable.Range(0, count).Select(i => $"{prefix} {i}")];

    /// <summary>Replicas 1 and 3 commit writes without replica 2. Both stop, and replica 3 is restored from an old copy.</summary>
    private static void LoseWrites(RestoredGroup group, int elections, int writes)
    {
        for (var election = 0; election < elections; election++)
        {
            group.Start(1, 3);
        }

        group.Write(Texts("lost", writes));
        group.StopAll();
        group.Restore(3);
    }

    private static void AssertBothHistoriesSurvive(RestoredGroup group, int lostWrites, int laterWrites)
    {
        Assert.Equal([(1UL, 1UL)], group.Failures);
        group.Write(["next"]);
        Assert.Equal([.. Texts("later", laterWrites), "next"], group[2].Texts);
        Assert.Equal(group[2].Texts, group[3].Texts);

        group.StopAll();
        group.Start(1);
        Assert.Equal(Texts("lost", lostWrites), group[1].Texts);
    }
}
