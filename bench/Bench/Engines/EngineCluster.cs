using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>Three primaries on the first core, with <c>appendfsync everysec</c>. The first can give half its slots to the second.</summary>
internal sealed class EngineCluster : IDisposable
{
    /// <summary>The slots below this one move.</summary>
    public const int MovedSlots = Slot.Count / 6;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    private readonly Engine engine;
    private readonly string[] options;
    private readonly IReadOnlyList<int> busPorts = Peer.FreePorts(3);
    private readonly List<Peer> servers;
    private string[] ids = [];

    /// <param name="options">Further flags of each server.</param>
    public EngineCluster(Engine engine, params string[] options)
    {
        (this.engine, this.options) = (engine, options);
        servers = [.. Enumerable.Range(0, Ports.Length).Select(Start)];
    }

    public int[] Ports { get; } = [.. Peer.FreePorts(3)];

    /// <summary>The processes, in the order of <see cref="Ports"/>.</summary>
    public IReadOnlyList<Peer> Servers => servers;

    /// <summary>Assigns the slots, and waits until the cluster serves.</summary>
    public void Create()
    {
        Array.ForEach(Ports, port => RedisClient.WaitFor(port, "PING", "+PONG", TimeProvider.System, Limit));
        _ = Peer.Run(engine.Cli, ["--cluster", "create", .. Ports.Select(port => $"127.0.0.1:{port}"), "--cluster-yes"]);
        Array.ForEach(Ports, port => RedisClient.WaitFor(port, "CLUSTER INFO", "cluster_state:ok", TimeProvider.System, Limit));
        ids = [.. Ports.Select(port => Peer.Run(engine.Cli, ["-p", $"{port}", "CLUSTER", "MYID"]).Trim())];
    }

    /// <summary>Moves the slots key by key, so many keys at a time.</summary>
    public void Reshard(int pipeline) => Peer.Run(engine.Cli, [
        "--cluster", "reshard", $"127.0.0.1:{Ports[0]}", "--cluster-from", ids[0], "--cluster-to", ids[1],
        "--cluster-slots", $"{MovedSlots}", "--cluster-yes", "--cluster-pipeline", $"{pipeline}"]);

    /// <summary>Moves the slots by the engine's atomic migration, and waits until the source has given them up.</summary>
    public void Migrate()
    {
        string[] range = ["0", $"{MovedSlots - 1}"];
        using var pipe = new RespPipe(Ports[engine.IsValkey ? 0 : 1]);
        pipe.Send([engine.IsValkey ? ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", .. range, "NODE", ids[1]]
            : ["CLUSTER", "MIGRATION", "IMPORT", .. range]], 1);
        RedisClient.WaitFor(Ports[0], "CLUSTER NODES", $"connected {MovedSlots}-", TimeProvider.System, Limit);
    }

    /// <summary>Kills a server, and starts it again on its folder.</summary>
    public void Restart(int server)
    {
        servers[server].Dispose();
        servers[server] = Start(server);
    }

    public void Dispose() => servers.ForEach(server => server.Dispose());

    private Peer Start(int server) => engine.Start(Ports[server], [
        .. engine.ClusterMode, "--cluster-port", $"{busPorts[server]}", "--appendonly", "yes", "--appendfsync", "everysec",
        .. options]);
}
