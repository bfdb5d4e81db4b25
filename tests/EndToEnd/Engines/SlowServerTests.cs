namespace ShardConsole.EndToEnd.Engines;

/// <summary>A saturated primary answers every command late, and is the one that most needs its slots moved.</summary>
[Trait("Tier", "Slow")]
public sealed class SlowServerTests
{
    [Fact]
    public async Task Slots_leave_a_server_whose_load_poll_takes_longer_than_the_poll_interval()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await cluster.FillAsync([0, 1, 15]);
        using var proxy = new ServerProxy(cluster.A);
        await using var steering = await Steering.StartAsync(
            cluster, options => (options.Seeds, options.Map) = (proxy.Name, $"{cluster.A.Name}={proxy.Name}"));
        proxy.Delay = TimeSpan.FromMilliseconds(400);

        await steering.DoneAsync(await steering.MoveAsync(0, cluster.B));

        await cluster.AssertKeysAsync();
        Assert.Equal(cluster.B.Name, (await cluster.OwnerOfAsync(0)).Name);
    }
}
