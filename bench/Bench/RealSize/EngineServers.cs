using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench.RealSize;

/// <summary>A Valkey or Redis Cluster with default settings. Its first three servers are primaries.</summary>
internal sealed class EngineServers(Engine engine, Cleanup cleanup)
{
    private const int Primaries = 3;

    private long maxMemory;

    public List<Server> All { get; } = [];

    public string[] ConsoleFlags => ["--fleet", "redis", "--redis", All[0].Name, "--allow-moves"];

    public void Create(bool withReplicas)
    {
        for (var i = 0; i < Primaries; i++)
        {
            Add().Query("CLUSTER", "ADDSLOTSRANGE", $"{i * Slot.Count / Primaries}", $"{((i + 1) * Slot.Count / Primaries) - 1}");
        }

        for (var i = 0; withReplicas && i < Primaries; i++)
        {
            Add().WaitFor($"CLUSTER REPLICATE {IdOf(All[i])}", "+OK");
        }

        All.ForEach(server => server.WaitFor("CLUSTER INFO", "cluster_state:ok"));
        All[Primaries..].ForEach(replica => replica.WaitFor("INFO replication", "master_link_status:up"));
    }

    /// <summary>Adds an empty primary.</summary>
    public Server Add()
    {
        var ports = Peer.FreePorts(2);
        string[] options =
        [
            .. engine.ClusterMode, "--cluster-port", $"{ports[1]}", "--cluster-slot-stats-enabled", "yes",
            "--cluster-allow-replica-migration", "no", "--maxmemory", $"{maxMemory}",
        ];
        var server = new Server($"127.0.0.1:{ports[0]}", ports[0], cleanup.Add(engine.Start(ports[0], options, null)).Id, IsNode: false);
        server.WaitFor("PING", "+PONG");
        All.ForEach(other => other.Query("CLUSTER", "MEET", "127.0.0.1", $"{ports[0]}", $"{ports[1]}"));
        All.Add(server);
        return server;
    }

    /// <summary>Sets the maxmemory of which the fullest server uses this share.</summary>
    public void LimitMemory(double usedShare)
    {
        maxMemory = (long)(All.Max(server => server.Info("used_memory")) / usedShare);
        Configure("maxmemory", maxMemory);
    }

    public void Configure(string name, long value) => All.ForEach(server => server.Query("CONFIG", "SET", name, $"{value}"));

    /// <summary>The comparison: one migration command for each source, without ShardConsole.</summary>
    public async Task<Moved> MigrateAsync(IEnumerable<int> slots, Server target)
    {
        var owners = target.Owners();
        foreach (var own in slots.GroupBy(slot => All.First(server => server.Port == owners[slot])))
        {
            var ranges = SlotSet.Of(own).Ranges.SelectMany(range => new[] { $"{range.First}", $"{range.Last}" });
            _ = engine.IsValkey
                ? own.Key.Query(["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", .. ranges, "NODE", IdOf(target)])
                : target.Query(["CLUSTER", "MIGRATION", "IMPORT", .. ranges]);
            await Until.TrueAsync("the direct migration ends", () => own.Key.Owners()[own.First()] == target.Port);
        }

        return new Moved();
    }

    private static string IdOf(Server server) => server.Query("CLUSTER", "MYID")[0];
}
