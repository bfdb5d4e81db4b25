using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>A real cluster of three shards under writes, spare servers, and a control plane that may use them.</summary>
internal sealed class ScalingScene(EngineCluster cluster, ServerPool pool) : IAsyncDisposable
{
    public EngineCluster Cluster => cluster;

    public ServerPool Pool => pool;

    public ClusterWriter Writer { get; } = new(cluster.A.Port);

    public ScalingConsole Console { get; private set; } = null!;

    /// <param name="flags">Name another provisioner, or add to the pool's command.</param>
    public static async Task<ScalingScene> StartAsync(
        Engine engine, bool hasReplicas = false, string[]? settings = null, Dictionary<string, string>? environment = null,
        params string[] flags)
    {
        var cluster = await EngineCluster.StartAsync(engine, settings);
        var scene = new ScalingScene(cluster, new ServerPool(() => new EngineServer(engine, settings ?? [])));
        try
        {
            foreach (var primary in cluster.Servers.ToList().Where(_ => hasReplicas))
            {
                await cluster.AddReplicaAsync(primary);
            }

            string[] command = flags.Any(flag => flag.StartsWith("--provision", StringComparison.Ordinal))
                ? [] : ["--provision-command", scene.Pool.Command];
            scene.Console = await ScalingConsole.StartAsync(
                environment ?? [], ["--fleet", "redis", "--redis", cluster.A.Name, .. command, .. flags]);
            return scene;
        }
        catch
        {
            await scene.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until every founder that is up lists exactly so many servers, of which so many own slots.</summary>
    public Task ListsAsync(int servers, int primaries)
    {
        var view = "";
        return Eventually.TrueAsync(
            $"the cluster lists {servers} servers and {primaries} primaries",
            async () => Array.TrueForAll(
                await Task.WhenAll(cluster.Servers.Where(server => server.IsUp).Select(server => server.NodesAsync())),
                nodes => (view = string.Join('\n', nodes)) is not null
                    && nodes.Count == servers && nodes.Count(node => node.Slots.Count > 0) == primaries),
            () => $"{view}\n{Console.Process.Output}");
    }

    /// <summary>The cluster is as it began, every added server is stopped, and clients have noticed nothing.</summary>
    public async Task AssertUnharmedAsync()
    {
        await ListsAsync(cluster.Servers.Count, 3);
        Assert.Empty(pool.Running);
        await Writer.AssertNothingLostAsync();
        Assert.Empty(Writer.Errors);
    }

    public async ValueTask DisposeAsync()
    {
        await Writer.DisposeAsync();
        await (Console?.DisposeAsync() ?? ValueTask.CompletedTask);
        await pool.DisposeAsync();
        await cluster.DisposeAsync();
    }
}
