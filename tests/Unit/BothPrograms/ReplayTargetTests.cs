using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Unit.NodeAgent.Redis.Differential;
using StackExchange.Redis;

namespace ShardConsole.Unit.BothPrograms;

[Trait("Tier", "Slow")]
public sealed class ReplayTargetTests : IDisposable
{
    private readonly string log = Path.GetTempFileName();
    private readonly StringWriter error = new();

    public void Dispose()
    {
        File.Delete(log);
        error.Dispose();
    }

    [Fact]
    public async Task A_replay_replaces_live_values_only_when_told_to()
    {
        using var server = await ReferenceServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions { EndPoints = { server.EndPoint } });
        var redis = connection.GetDatabase();
        await File.WriteAllTextAsync(log, "1704164645,cart,SET\n");
        string[] replay = ["replay", log, "--endpoint", EndPointCollection.ToString(server.EndPoint)];
        Assert.Equal(0, await CommandLine.RunAsync(replay, error));
        await redis.StringSetAsync("cart", "live");

        Assert.Equal(2, await CommandLine.RunAsync(replay, error));
        Assert.Contains("has 1 keys", error.ToString(), StringComparison.Ordinal);
        Assert.Equal("live", (string?)await redis.StringGetAsync("cart"));

        Assert.Equal(0, await CommandLine.RunAsync([.. replay, "--overwrite"], error));
        Assert.Equal("1", ((string?)await redis.StringGetAsync("cart"))?.TrimEnd());
    }
}
