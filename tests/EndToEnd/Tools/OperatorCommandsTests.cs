using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Tools;

[Trait("Tier", "Slow")]
public sealed class OperatorCommandsTests
{
    [Fact]
    public async Task A_new_node_takes_every_command_and_an_operator_can_limit_watch_and_disconnect()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var port = cluster.Nodes[0].ClientPort;
        using var client = await RespConnection.OpenAsync(port);
        async Task<string> CallAsync(string command) => (await client.ExecuteAsync(command.Split(' '))).ToString();
        async Task<string> InfoAsync(string field) => new ServerInfo((await client.ExecuteAsync("INFO")).Text!)[field];
        await Eventually.TrueAsync("the node serves", async () => await CallAsync("DBSIZE") == ":0");

        Assert.Equal(":1", await CallAsync("PFADD visitors a"));

        Assert.Equal("+OK", await CallAsync("CONFIG SET maxmemory 1"));
        Assert.StartsWith("-OOM", await CallAsync("SET k v"), StringComparison.Ordinal);
        Assert.Equal("+OK", await CallAsync("CONFIG SET maxmemory 0"));

        Assert.Equal("+OK", await CallAsync("SET past v PXAT 1"));
        await Eventually.TrueAsync("a key that is born expired counts", async () => await InfoAsync("expired_keys") == "1");
        Assert.Equal("+OK", await CallAsync("SET brief v PX 1"));
        await Eventually.TrueAsync("a key expires", async () => await InfoAsync("expired_keys") == "2");
        await Eventually.TrueAsync("a rate is sampled", async () => await InfoAsync("instantaneous_ops_per_sec") != "0");

        using var monitor = await RespConnection.OpenAsync(port);
        await monitor.ExecuteAsync("MONITOR");
        await CallAsync("GET k");
        Assert.EndsWith("] \"GET\" \"k\"", (await monitor.ReceiveAsync()).Text, StringComparison.Ordinal);
        Assert.Equal(":1", await CallAsync("CLIENT KILL TYPE normal"));
        Assert.True(await monitor.IsClosedAsync());
    }
}
