namespace ShardConsole.Simulation;

public sealed class ClockSkewTests
{
    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 5, Traits = ["Tier", "Slow"])]
    [InlineData(3, 3, Traits = ["Tier", "Slow"])] // All clocks start a day ahead.
    public void Keys_expire_on_time_while_a_minority_of_clocks_jumps(int seed, int nodes)
    {
        using var world = new World(SimOptions.Of("skew", seed)! with { Nodes = nodes, DisturbedMs = seed % 3 == 0 ? 12_000 : 6000 });

        world.Run();

        Assert.True(world.Skew!.Checked > 0, "No key expired while the invariants were checked.");
    }
}
