namespace ShardConsole.Simulation.Redis;

public sealed class RedisClientTests
{
    [Theory]
    [InlineData("chaos", 1)]
    [InlineData("migration", 2, Traits = ["Tier", "Slow"])]
    public void Commands_transactions_and_scripts_on_every_type_stay_linearizable(string profile, int seed)
    {
        using var world = new World(Options(profile, seed));

        world.Run();

        Assert.Equal(Enum.GetValues<WriteForm>(), world.Redis!.Covered.Select(write => write.Form).Distinct().Order());
        Assert.Equal(KeyCommands.Kinds.Order(), world.Redis.Covered.Select(write => write.Kind).Distinct().Order());
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_seed_repeats_its_run()
    {
        var options = Options("migration", 3) with { DisturbedMs = 1500 };

        var (first, second) = (Verdict.Of(options), Verdict.Of(options));

        Assert.Equal((first.Hash, null), (second.Hash, second.Failure));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_job_that_commits_after_its_key_has_changed_is_found()
    {
        // Seed 4 finds it. If the simulator changes, the search goes on.
        var found = Enumerable.Range(4, PlantedBug.MaxSeeds)
            .Select(seed => Verdict.Of(Options("migration", seed) with { Planted = Planted.CommitUnderInvalidHold }))
            .First(verdict => verdict.Broken is not null);

        Assert.Equal(Invariant.JobsAreAtomic, found.Broken);
    }

    [Theory]
    [Trait("Tier", "Soak")]
    [InlineData("chaos")]
    [InlineData("disk")]
    [InlineData("migration")]
    [InlineData("churn")]
    [InlineData("integrity")]
    [InlineData("store")]
    public void They_stay_linearizable_for_many_seeds(string profile)
    {
        foreach (var seed in Seeds.Sample(100))
        {
            Seeds.Run(Options(profile, seed));
        }
    }

    private static SimOptions Options(string profile, int seed) => SimOptions.Of(profile, seed)! with { Redis = true, DisturbedMs = 5000 };
}
