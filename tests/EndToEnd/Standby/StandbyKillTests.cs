namespace ShardConsole.EndToEnd.Standby;

/// <summary>The active instance is killed at each step of a plan, and comes back as the standby.</summary>
[Trait("Tier", "Soak")]
public sealed class StandbyKillTests(ITestOutputHelper output)
{
    private const int Moves = 3;

    [Theory]
    [InlineData(ClusterKind.Nodes)]
    [InlineData(ClusterKind.Valkey)]
    public async Task Every_move_begins_once_although_the_active_instance_is_killed_at_each_step(ClusterKind kind)
    {
        await using var pair = new InstancePair(output);
        await pair.StartAsync(kind, nodes: 3, Moves);
        await InstancePair.FreezeAsync(pair.Standby, isOn: true);

        // Proposed.
        await KillAsync();

        // Approved, and held by the freeze.
        await pair.ApproveAsync();
        await KillAsync();
        await pair.UntilFrozenAsync();
        Assert.Empty(await pair.Cluster.MovesAsync());

        // The freeze stops the plan between the moves, so that no step passes while an instance restarts.
        for (var move = 1; move <= Moves; move++)
        {
            await pair.CrawlAsync(true);
            await InstancePair.FreezeAsync(pair.Standby, isOn: false);
            await pair.UntilMovesAsync($"move {move} has begun", moves => moves.Count >= move);
            await InstancePair.FreezeAsync(pair.Active, isOn: true);
            await KillAsync();
            await pair.CrawlAsync(false);
            await pair.UntilMovesAsync($"move {move} is done", moves => moves.Count(seen => seen.IsDone) >= move);
            await KillAsync();
        }

        await pair.UntilDoneAsync();
        await pair.VerifyAsync();

        async Task KillAsync()
        {
            await pair.TakeOverAsync("KILL");
            await pair.StartStandbyAsync();
        }
    }
}
