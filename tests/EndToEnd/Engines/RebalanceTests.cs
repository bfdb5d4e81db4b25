using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

[Trait("Tier", "Slow")]
public sealed class RebalanceTests
{
    private static readonly object ByMemory = new { by = new[] { "memory" } };

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8, Traits = ["Job", "Long"])]
    public async Task One_plan_evens_out_the_memory_and_a_second_moves_nothing(Engine engine)
    {
        await using var cluster = await EngineCluster.StartAsync(engine);
        await cluster.FillAsync(Enumerable.Range(0, 1000), keysPerSlot: 2, valueBytes: 20_000);
        await using var console = await ConsoleProcess.StartAsync(
            new Dictionary<string, string> { ["SHARDCONSOLE_Redis__PollMs"] = "1000" },
            "--fleet", "redis", "--redis", cluster.A.Name, "--allow-moves");
        using var rest = await RestClient.SignInAsync(console);

        var proposal = await Eventually.ValueAsync("the sizes are measured", async () =>
            (await rest.TryPostAsync("/api/v1/plans/rebalance", ByMemory)).TryGetProperty("id", out var id) ? id.GetString() : null);
        Assert.True(await rest.ApproveAsync(proposal));
        var second = await Eventually.ValueAsync("the moves have ended and were measured", async () =>
        {
            var preview = await rest.TryPostAsync("/api/v1/plans/rebalance/preview", ByMemory);
            return preview.TryGetProperty("balance", out _) ? preview.Text("detail") : null;
        });

        Assert.Contains("The cluster is even", second, StringComparison.Ordinal);
        var keys = await Task.WhenAll(cluster.Servers.Select(async server => long.Parse($"{await server.RunAsync("DBSIZE")}"[1..], null)));
        Assert.All(keys, count => Assert.InRange(count, 550, 790));
        await cluster.AssertKeysAsync();
    }
}
