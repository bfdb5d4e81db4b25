using System.Diagnostics;
using System.Globalization;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

[Trait("Tier", "Slow")]
public sealed class RedisPyFailoverTests
{
    // The first statement after the imports is the workaround in docs/reference/client-guarantees.md.
    private const string Script = """
        import logging, sys, redis
        redis.RedisCluster.__deepcopy__ = lambda self, memo: self
        logging.disable()
        client = redis.RedisCluster("127.0.0.1", int(sys.argv[1]))
        print(client.nodes_manager.get_node_from_slot(0).port, flush=True)
        input()
        for key in range(50):
            while True:
                try:
                    client.set(key, "v")
                    break
                except (redis.ConnectionError, redis.exceptions.ClusterDownError):
                    pass
        print("recovered", flush=True)
        """;

    [Fact]
    public async Task With_the_documented_workaround_redis_py_survives_the_loss_of_the_first_node()
    {
        Assert.SkipUnless(Directory.Exists("/usr/lib/python3/dist-packages/redis"), "Needs Debian's python3-redis.");
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilSettledAsync();
        var port = cluster.Nodes[0].ClientPort.ToString(CultureInfo.InvariantCulture);
        using var guard = new CancellationTokenSource(Eventually.Guard);
        using var python = Process.Start(new ProcessStartInfo("/usr/bin/python3", ["-c", Script, port])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        try
        {
            var first = int.Parse((await python.StandardOutput.ReadLineAsync(guard.Token))!, CultureInfo.InvariantCulture);
            await cluster.Nodes.Single(n => n.ClientPort == first).KillAsync();
            await python.StandardInput.WriteLineAsync();

            Assert.Equal("recovered", await python.StandardOutput.ReadLineAsync(guard.Token));
        }
        finally
        {
            python.Kill();
        }
    }
}
