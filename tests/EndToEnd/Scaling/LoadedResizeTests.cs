using ShardConsole.EndToEnd.Engines;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>Resizes that the measured load of real servers causes or forbids. The servers count as tiny, to be overloaded.</summary>
[Trait("Tier", "Soak")]
public sealed class LoadedResizeTests
{
    private const string Capacity = "/api/v1/capacity";

    [Fact]
    public async Task One_hot_slot_is_explained_and_starts_no_server()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, flags: ["--node-cpu", "60"]);
        await using var traffic = new SlotTraffic(scene.Cluster, new Dictionary<int, int> { [100] = 100 });

        await scene.Console.ShowsAsync(Capacity, "more primaries do not relieve it");

        Assert.Empty(scene.Pool.Servers);
    }

    [Fact]
    public async Task Memory_adds_a_primary_within_the_maximum_and_none_goes_without_a_forecast()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, settings: ["maxmemory 80mb"], flags: ["--max-primaries", "3"]);
        foreach (var first in new[] { 0, 6000, 12_000 })
        {
            await scene.Cluster.FillAsync([.. Enumerable.Range(0, 100).Select(i => first + (32 * i))], keysPerSlot: 64, valueBytes: 8000);
        }

        await scene.Console.ShowsAsync(Capacity, "but the maximum is 3");
        Assert.Empty(scene.Pool.Servers);
        await scene.Console.LimitAsync(3, 4);
        await scene.Console.DoneAsync();
        await scene.Console.ShowsAsync("/api/v1/plans", "limited by memory");
        await scene.Writer.AssertNothingLostAsync();

        await Task.WhenAll(scene.Cluster.Servers.Concat(scene.Pool.Running).Select(server => server.RunAsync("FLUSHALL")));
        await scene.Console.ShowsAsync(Capacity, "A scale-in needs a forecast");
        Assert.Single(scene.Pool.Running);
    }

    [Fact]
    public async Task A_surge_cancels_a_drain()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, flags: ["--node-cpu", "60"]);
        await scene.Console.ResizeAsync(4);
        var added = scene.Pool.Running.Single();
        await added.RunAsync("CONFIG SET rdb-key-save-delay 3000000");
        await scene.Console.LimitAsync(3, 3);
        await scene.Console.StepAsync("draining");

        var own = (await scene.Cluster.A.NodesAsync()).Where(node => node.Id != added.Id).SelectMany(node => node.Slots.Slots).ToList();
        await using var traffic = new SlotTraffic(scene.Cluster, own.Where((_, i) => i % 300 == 150).ToDictionary(slot => slot, _ => 5));
        var (state, reason) = await scene.Console.EndAsync();

        Assert.True(state == "Halted" && reason.Contains("the load now needs", StringComparison.Ordinal), $"{state}: {reason}");
        await scene.ListsAsync(4, 4);
        Assert.Empty(scene.Pool.StopCalls);
    }
}
