namespace ShardConsole.Simulation;

public sealed class PlantedBugTests
{
    /// <summary>Seeds that find the rarest bugs. Only a shortcut: when the simulator changes, the search runs and prints new ones.</summary>
    private static readonly Dictionary<Planted, int> KnownSeeds = new()
    {
        [Planted.RestartedVoterInsideALease] = 90, [Planted.CommitOfOlderTerm] = 44, [Planted.TornTransactionKept] = 16,
        [Planted.ReopenedReplicaVotes] = 141, [Planted.RepairUnderWrites] = 28, [Planted.ServeWhenReady] = 526,
        [Planted.ShardTimeStaysAhead] = 3, [Planted.ForgetTheVote] = 10, [Planted.VoteAgainstPromise] = 5,
        [Planted.LeaseKeptOnTransfer] = 5, [Planted.ReadWhileFrozen] = 4,
    };

    public static TheoryData<string> Bugs => [.. PlantedBug.All.Select(b => b.Bug.ToString())];

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Bugs))]
    public void A_planted_bug_is_found_within_a_thousand_seeds_by_the_promise_that_it_breaks(string name)
    {
        var bug = PlantedBug.All.Single(b => b.Bug.ToString() == name);

        var known = Verdict.Of(bug.Options(KnownSeeds.GetValueOrDefault(bug.Bug, 1)));
        var found = known.Broken is { } broken && bug.FoundBy.Contains(broken) ? known : bug.Find();

        Assert.True(found is not null, $"{name} was not found by {string.Join(" or ", bug.FoundBy)} in {PlantedBug.MaxSeeds} seeds of {bug.Profile}.");
        TestContext.Current.TestOutputHelper?.WriteLine($"{name}: {found}");
        Assert.Null(Verdict.Of(bug.Options(found.Options.Seed) with { Planted = Planted.None, HealedMs = 60_000 }).Failure);
    }

    [Fact]
    public void Every_bug_that_can_be_planted_is_looked_for() =>
        Assert.Equal(Enum.GetValues<Planted>().Where(p => p != Planted.None), PlantedBug.All.Select(b => b.Bug));
}
