using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>
/// Three shards, a to c, of a primary and a replica each, and the clients' map of them. Each of our nodes counts as the primary of
/// what it leads, and the next node as its replica.
/// </summary>
internal sealed class CacheCluster
{
    public const int Shards = 3;

    private readonly int[] shardOfSlot = [.. Enumerable.Range(0, Slot.Count).Select(slot => slot * Shards / Slot.Count)];
    private readonly int[] primaryOfShard = [.. Enumerable.Range(0, Shards)];

    private CacheCluster(List<CacheServer> servers, CacheServer reference) => (Servers, Reference) = (servers, reference);

    /// <summary>The first primaries, and then their replicas.</summary>
    public List<CacheServer> Servers { get; }

    /// <summary>A server outside the cluster, for <see cref="CacheMeter"/>.</summary>
    public CacheServer Reference { get; }

    /// <summary>The slots that clients saw change their shard.</summary>
    public int MovedSlots { get; private set; }

    /// <summary>Null on Valkey.</summary>
    public NodeTrio? Nodes { get; private init; }

    /// <summary>The memory that new keys can take before the first is evicted.</summary>
    public long FreeBytes => (Shards * CacheServer.MaxMemoryBytes) - (Sum("used_memory") / (Nodes is null ? 1 : Shards));

    /// <summary>The same cache on our nodes, each of which holds all keys.</summary>
    public static async Task<CacheCluster> StartNodesAsync(OrdinarySettings settings, Cleanup cleanup)
    {
        var nodes = new NodeTrio();
        string[] flags = ["--max-memory-bytes", $"{Shards * CacheServer.MaxMemoryBytes}", "--max-memory-policy", "volatile-lru"];
        var servers = nodes.ClientPorts.Select((port, node) => cleanup.Add(new CacheServer(NodeTrio.NameOf(node), settings)
        {
            Port = port,
            StartNode = () => nodes.Start(node, settings.QuotaMillicores, flags, settings.Core),
        }));
        var reference = cleanup.Add(new CacheServer("reference", settings, isClustered: false));
        var cluster = new CacheCluster([.. servers], reference) { Nodes = nodes };
        reference.Start();
        cluster.Servers.ForEach(server => server.Start());
        (await nodes.SettleAsync()).CopyTo(cluster.shardOfSlot, 0);
        for (var shard = 0; shard < Shards; shard++)
        {
            cluster.Fill(shard);
        }

        return cluster;
    }

    /// <summary>Starts and fills the cluster, without quotas.</summary>
    public static async Task<CacheCluster> StartAsync(OrdinarySettings settings, Cleanup cleanup)
    {
        var names = Enumerable.Range(0, 2 * Shards).Select(i => $"{(char)('a' + (i % Shards))}{1 + (i / Shards)}");
        var cluster = new CacheCluster(
            [.. names.Select(name => cleanup.Add(new CacheServer(name, settings)))],
            cleanup.Add(new CacheServer("reference", settings, isClustered: false)));
        await Task.WhenAll(cluster.Servers.Append(cluster.Reference).Select(server =>
        {
            server.Start();
            return server.WaitForAsync("PING", "PONG");
        }));
        await Task.WhenAll(Enumerable.Range(0, Shards).Select(cluster.CreateShardAsync));
        return cluster;
    }

    public CacheServer Primary(int shard) => Servers[primaryOfShard[shard]];

    public CacheServer Replica(int shard) => Servers[(primaryOfShard[shard] + (Nodes is null ? Shards : 1)) % Servers.Count];

    public int ShardOf(Request request) => shardOfSlot[CacheKeys.SlotOf(request)];

    /// <summary>Follows a MOVED reply.</summary>
    public void Redirect(int slot, int port)
    {
        var server = Servers.FindIndex(server => server.Port == port);
        MovedSlots += shardOfSlot[slot] == server % Shards ? 0 : 1;
        shardOfSlot[slot] = server % Shards;
        primaryOfShard[server % Shards] = server;
    }

    /// <summary>Reads the map after a restart of a node. Cold slots would be redirected for minutes, and count as moved.</summary>
    public async Task RefreshAsync()
    {
        var ports = Nodes is null ? [] : await SlotPorts.ReadAsync(Nodes.ClientPorts);
        foreach (var (slot, port) in ports.Index().Where(slot => slot.Item != 0))
        {
            shardOfSlot[slot] = Servers.FindIndex(server => server.Port == port);
        }
    }

    /// <summary>A node that is down sends no redirect, so its slots are tried on the next one.</summary>
    public void OnUnreachable(int shard)
    {
        if (Nodes is not null)
        {
            shardOfSlot.AsSpan().Replace(shard, (shard + 1) % Shards);
        }
    }

    /// <summary>Replaces the servers' addresses in a text by their names.</summary>
    public string WithNames(string text) =>
        Servers.Aggregate(text, (result, server) => result.Replace(server.Address, server.Name, StringComparison.Ordinal));

    /// <summary>The acknowledged increments that the counters lack, including the one of the fill.</summary>
    public async Task<long> CountLostAsync(long[] acknowledged)
    {
        await using var client = await new PeakCluster([], [.. Servers.Select(server => server.Port)], []).ConnectAsync();
        var stored = await Task.WhenAll(acknowledged.Select((_, key) =>
            client.GetDatabase().StringGetAsync(CacheKeys.NameOf(new Request(0, CacheKeys.Counters, key, IsWrite: false)))));
        return stored.Zip(acknowledged, (value, increments) => Math.Max(0, 1 + increments - (long)value)).Sum();
    }

    /// <summary>The sum of a field of INFO over the primaries.</summary>
    public long Sum(string field) => Enumerable.Range(0, Shards).Sum(shard => long.Parse(
        Primary(shard).Query("INFO")[0].Split("\r\n").Select(line => line.Split(':')).First(pair => pair[0] == field)[1],
        CultureInfo.InvariantCulture));

    private async Task CreateShardAsync(int shard)
    {
        var (primary, replica) = (Primary(shard), Replica(shard));
        primary.Query("CLUSTER", "ADDSLOTSRANGE", $"{Array.IndexOf(shardOfSlot, shard)}", $"{Array.LastIndexOf(shardOfSlot, shard)}");
        foreach (var other in Servers.Skip(shard + 1))
        {
            primary.Query("CLUSTER", "MEET", "127.0.0.1", $"{other.Port}", other.Query("CONFIG", "GET", "cluster-port")[1]);
        }

        await replica.WaitForAsync($"CLUSTER REPLICATE {primary.Query("CLUSTER", "MYID")[0]}", "OK");
        await primary.WaitForAsync("CLUSTER INFO", "cluster_state:ok");
        Fill(shard);
        await replica.WaitForSyncAsync();
    }

    private void Fill(int shard)
    {
        using var pipe = new RespPipe(Primary(shard).Port);
        pipe.Send(CacheKeys.Fill().Where(write => ShardOf(write) == shard).Select(CacheKeys.CommandOf), pipeline: 200);
    }
}
