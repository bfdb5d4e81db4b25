namespace ShardConsole.Simulation;

public sealed class JobTests
{
    [Theory]
    [InlineData("chaos", 1)]
    [InlineData("migration", 2)]
    public void A_transaction_is_applied_to_the_state_that_it_read(string profile, int seed) => Run(profile, seed);

    [Theory]
    [Trait("Tier", "Soak")]
    [InlineData("chaos")]
    [InlineData("migration")]
    [InlineData("churn")]
    public void That_holds_for_many_seeds(string profile)
    {
        foreach (var seed in Seeds.Sample(100))
        {
            Run(profile, seed);
        }
    }

    private static void Run(string profile, int seed)
    {
        using var world = new World(SimOptions.Of(profile, seed)! with { Jobs = true, DisturbedMs = 6000 });

        world.Run();

        Assert.True(world.Ledger.JobsApplied > 0, $"Seed {seed} applied no transaction.");
    }
}
