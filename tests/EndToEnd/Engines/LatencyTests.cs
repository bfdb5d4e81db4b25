using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.EndToEnd.Engines;

[Trait("Tier", "Slow")]
public sealed class LatencyTests
{
    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    [InlineData(Engine.Redis7)]
    public async Task A_slow_command_shows_in_the_p99_of_its_interval_after_many_fast_ones(Engine engine)
    {
        await using var server = new EngineServer(engine);
        await server.StartAsync();
        using var reader = ReaderOf(server);
        using var client = await server.ConnectAsync();
        for (var i = 0; i < 300; i++)
        {
            await client.ExecuteAsync("DEBUG", "SLEEP", "0");
        }

        var before = await PollAsync(reader);
        await client.ExecuteAsync("DEBUG", "SLEEP", "0.05");

        Assert.InRange(ClientCounters.Between(before, await PollAsync(reader))!.Figures.P99Ms ?? 0, 50, double.MaxValue);
    }

    [Fact]
    public async Task Without_the_right_the_percentiles_are_unknown_and_the_server_is_asked_once()
    {
        await using var server = new EngineServer(Engine.Valkey, "user default on nopass ~* &* +@all -latency");
        await server.StartAsync();
        using var reader = ReaderOf(server);
        await server.RunAsync("DEBUG SLEEP 0");

        var before = await PollAsync(reader);
        await server.RunAsync("DEBUG SLEEP 0");

        Assert.Null(ClientCounters.Between(before, await PollAsync(reader))!.Figures.P99Ms);
        Assert.Equal(1, (await server.InfoAsync()).Part("cmdstat_latency|histogram", "rejected_calls"));
    }

    private static NodeReader ReaderOf(EngineServer server) => new(
        new("127.0.0.1", server.Port),
        new RedisAccess(new RedisOptions { Seeds = server.Name }, TimeSpan.FromSeconds(30), TimeProvider.System), TimeProvider.System);

    private static async Task<NodeSnapshot> PollAsync(NodeReader reader) =>
        await reader.PollAsync(PollDepth.Load, default) ?? throw reader.Error!;
}
