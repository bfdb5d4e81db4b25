using System.Text;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>A real cluster of three primaries, A, B and C, with the keys that a test wrote.</summary>
internal sealed class EngineCluster(Engine engine, params string[] settings) : IAsyncDisposable
{
    private static readonly Lazy<string[]> Tags = new(() =>
    {
        var tags = new string[Slot.Count];
        for (var (number, missing) = (0, Slot.Count); missing > 0; number++)
        {
            ref var tag = ref tags[Slot.Of(Encoding.ASCII.GetBytes($"t{number}"))];
            (tag, missing) = tag is null ? ($"t{number}", missing - 1) : (tag, missing);
        }

        return tags;
    });

    private readonly Dictionary<string, (int Slot, int Length)> written = [];

    public List<EngineServer> Servers { get; } = [];

    public EngineServer A => Servers[0];

    public EngineServer B => Servers[1];

    public EngineServer C => Servers[2];

    public static string Key(int slot, int number = 0) => $"{{{Tags.Value[slot]}}}:{number}";

    /// <param name="ownerOf">The primary, 0..2, of each slot. The default is three ranges, as valkey-cli makes them.</param>
    public static async Task<EngineCluster> StartAsync(Engine engine, string[]? settings = null, Func<int, int>? ownerOf = null)
    {
        var cluster = new EngineCluster(engine, settings ?? []);
        try
        {
            ownerOf ??= slot => slot <= 5460 ? 0 : slot <= 10922 ? 1 : 2;
            for (var i = 0; i < 3; i++)
            {
                var server = await cluster.AddAsync(meet: false);
                var slots = SlotSet.Of(Enumerable.Range(0, Slot.Count).Where(slot => ownerOf(slot) == i));
                await server.RunAsync($"CLUSTER SET-CONFIG-EPOCH {i + 1}");
                await server.RunAsync($"CLUSTER ADDSLOTSRANGE {string.Join(' ', slots.Ranges.Select(r => $"{r.First} {r.Last}"))}");
                await cluster.MeetAsync(server);
            }

            await cluster.SettleAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts an empty primary. It does not wait for the others to learn of it.</summary>
    public async Task<EngineServer> AddAsync(bool meet = true, Engine? other = null)
    {
        var server = new EngineServer(other ?? engine, settings);
        Servers.Add(server);
        await server.StartAsync();
        await (meet ? MeetAsync(server) : Task.CompletedTask);
        return server;
    }

    public async Task<EngineServer> AddReplicaAsync(EngineServer primary)
    {
        var replica = await AddAsync();
        await Eventually.TrueAsync("the replica knows its primary", async () =>
            !(await replica.TryAsync("CLUSTER", "REPLICATE", primary.Id)).IsError);
        await SyncAsync(primary, replica);
        await SettleAsync();
        return replica;
    }

    public static Task SyncAsync(EngineServer primary, EngineServer replica) =>
        Eventually.TrueAsync("the replica has caught up", async () =>
        await primary.InfoAsync("replication") is var mark && await replica.InfoAsync("replication") is { IsLinkedToPrimary: true } info
        && info.ReplicationOffset >= mark.ReplicationOffset);

    /// <summary>Waits until the servers that are up are ok and agree on every node's role and slots.</summary>
    public Task SettleAsync() => Eventually.TrueAsync("the cluster agrees", async () =>
    {
        var views = new HashSet<string>();
        foreach (var server in Servers.Where(s => s.IsUp))
        {
            var nodes = await server.NodesAsync();
            if (nodes.Count(n => !n.InHandshake) != Servers.Count
                || new ServerInfo((await server.RunAsync("CLUSTER INFO")).Text!)["cluster_state"] != "ok")
            {
                return false;
            }

            views.Add(string.Join(';', nodes.Select(n => $"{n.Id} {n.PrimaryId} {n.Slots}").Order(StringComparer.Ordinal)));
        }

        return views.Count == 1;
    });

    /// <summary>Promotes a replica without an election, since primaries vote for a shard only once per node timeout.</summary>
    public async Task FailOverAsync(EngineServer replica, EngineServer primary)
    {
        // The new epoch has to be above every one in use.
        await (primary.IsUp ? SettleAsync() : Task.CompletedTask);
        await replica.RunAsync("CLUSTER FAILOVER TAKEOVER");
    }

    /// <summary>Waits until a former primary replicates its successor. Redis may attach it to the new owner of its slots.</summary>
    public static async Task FollowAsync(EngineServer primary, EngineServer former)
    {
        await Eventually.TrueAsync("the former primary follows", async () =>
            (await former.NodesAsync()).Single(n => n.IsSelf).PrimaryId is { } id
            && (id == primary.Id || !(await former.TryAsync("CLUSTER", "REPLICATE", primary.Id)).IsError));
        await SyncAsync(primary, former);
    }

    public async Task<EngineServer> OwnerOfAsync(int slot)
    {
        var claims = new List<(EngineServer Server, ulong Epoch)>();
        foreach (var server in Servers.Where(s => s.IsUp))
        {
            claims.AddRange((await server.NodesAsync()).Where(n => n.IsSelf && n.Slots.Overlaps(SlotSet.Of([slot]))).Select(n =>
                (server, n.ConfigEpoch)));
        }

        return Assert.Single(claims).Server;
    }

    /// <summary>Writes keys into slots of one owner.</summary>
    public async Task FillAsync(IEnumerable<int> slots, int keysPerSlot = 5, int valueBytes = 20)
    {
        using var connection = await (await OwnerOfAsync(slots.First())).ConnectAsync();
        foreach (var batch in slots.SelectMany(slot => Enumerable.Range(0, keysPerSlot).Select(n => (Slot: slot, Key: Key(slot, n))))
            .Chunk(200))
        {
            await connection.SendAsync(string.Concat(batch.Select(k => RespConnection.Encode("SET", k.Key, new string('v', valueBytes)))));
            foreach (var (slot, key) in batch)
            {
                Assert.Equal("+OK", (await connection.ReceiveAsync()).ToString());
                written[key] = (slot, valueBytes);
            }
        }
    }

    /// <summary>Every key that was written is readable, and no primary holds a copy that it does not own.</summary>
    public async Task AssertKeysAsync()
    {
        await SettleAsync();
        foreach (var slot in written.GroupBy(k => k.Value.Slot))
        {
            using var connection = await (await OwnerOfAsync(slot.Key)).ConnectAsync();
            foreach (var (key, (_, length)) in slot)
            {
                Assert.Equal($"{key} :{length}", $"{key} {await connection.ExecuteAsync("STRLEN", key)}");
            }
        }

        var held = 0L;
        await Eventually.TrueAsync("each key is on one primary", async () =>
        {
            var infos = await Task.WhenAll(Servers.Where(s => s.IsUp).Select(s => s.InfoAsync("replication keyspace")));
            held = infos.Where(i => i["role"] == "master" && i["db0"].Length > 0).Sum(i => long.Parse(i["db0"].Split('=', ',')[1], null));
            return held == written.Count;
        }, () => $"The primaries hold {held} keys; {written.Count} were written.");
    }

    /// <summary>Moves slots as another tool would.</summary>
    public static async Task MigrateAsync(EngineServer from, EngineServer to, SlotSet slots, bool wait = true)
    {
        var ranges = string.Join(' ', slots.Ranges.Select(r => $"{r.First} {r.Last}"));
        await (from.Engine == Engine.Valkey
            ? from.RunAsync($"CLUSTER MIGRATESLOTS SLOTSRANGE {ranges} NODE {to.Id}") : to.RunAsync($"CLUSTER MIGRATION IMPORT {ranges}"));
        await Eventually.TrueAsync("the slots have moved", async () =>
            !wait || !(await from.NodesAsync()).First(n => n.IsSelf).Slots.Overlaps(slots));
    }

    /// <summary>Moves slots key by key, as redis-cli --cluster reshard does.</summary>
    public async Task MigrateKeysAsync(EngineServer from, EngineServer to, SlotSet slots)
    {
        foreach (var slot in slots.Slots)
        {
            await to.RunAsync($"CLUSTER SETSLOT {slot} IMPORTING {from.Id}");
            await from.RunAsync($"CLUSTER SETSLOT {slot} MIGRATING {to.Id}");
            foreach (var key in (await from.RunAsync($"CLUSTER GETKEYSINSLOT {slot} 1000")).Items)
            {
                await from.RunAsync(
                    $"MIGRATE 127.0.0.1 {to.Port} {key.Text} 0 60000 AUTH2 {EngineServer.Admin} {EngineServer.AdminPassword}");
            }

            foreach (var server in Servers.OrderBy(s => s != to))
            {
                await server.RunAsync($"CLUSTER SETSLOT {slot} NODE {to.Id}");
            }
        }
    }

    public Task RunOnAllAsync(string command) => Task.WhenAll(Servers.Where(s => s.IsUp).Select(s => s.RunAsync(command)));

    public async ValueTask DisposeAsync() => await Task.WhenAll(Servers.Select(s => s.DisposeAsync().AsTask()));

    private async Task MeetAsync(EngineServer server)
    {
        foreach (var other in Servers.Where(s => s != server && s.IsUp))
        {
            await server.RunAsync($"CLUSTER MEET 127.0.0.1 {other.Port} {other.BusPort}");
        }
    }
}
