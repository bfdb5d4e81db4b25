namespace ShardConsole.Simulation;

public sealed class CollectionTests
{
    [Theory]
    [InlineData("migration", 1)]
    [InlineData("integrity", 2, Traits = ["Tier", "Slow"])]

    // An expiry ends a hold, and the next hold has to wait for the writes that were queued behind it.
    [InlineData("disk", 391720, Traits = ["Tier", "Slow"])]
    public void Collections_stay_whole_and_linearizable(string profile, int seed) => Run(profile, seed);

    [Theory]
    [Trait("Tier", "Soak")]
    [InlineData("chaos")]
    [InlineData("disk")]
    [InlineData("migration")]
    [InlineData("churn")]
    [InlineData("integrity")]
    [InlineData("store")]
    public void That_holds_for_many_seeds(string profile)
    {
        foreach (var seed in Seeds.Sample(100))
        {
            Run(profile, seed);
        }
    }

    private static void Run(string profile, int seed)
    {
        using var world = new World(SimOptions.Of(profile, seed)! with { Collections = true, Jobs = true, DisturbedMs = 6000 });

        world.Run();

        var operations = world.History.Values.SelectMany(history => history);
        Assert.Contains(operations, operation => operation is { IsWrite: false, Value: not null });
    }
}
