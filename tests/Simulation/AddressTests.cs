namespace ShardConsole.Simulation;

public sealed class AddressTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5, Traits = ["Tier", "Slow"])]
    public void The_cluster_follows_nodes_that_move_alone_move_all_at_once_or_are_wiped(int nodes)
    {
        var (moves, massMoves, replaced) = (0, 0, 0);
        foreach (var seed in Seeds.Sample(3))
        {
            var options = SimOptions.Of("addresses", seed)! with { Nodes = nodes, DisturbedMs = 6000 };
            TestContext.Current.TestOutputHelper?.WriteLine(options.Command);
            using var world = new World(options);

            var summary = world.Run();

            moves += world.Addresses!.Moves;
            massMoves += world.Addresses.MassMoves;
            replaced += summary.Wiped;
        }

        Assert.True(moves > 0 && massMoves > 0 && replaced > 0, $"{moves} moves, {massMoves} of all nodes, {replaced} replacements.");
    }
}
