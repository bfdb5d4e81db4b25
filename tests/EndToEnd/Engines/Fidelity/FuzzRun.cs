using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines.Fidelity;

/// <summary>A cluster under a case's workload, and a standalone server that repeats the acknowledged writes. B has a replica.</summary>
internal sealed class FuzzRun : IAsyncDisposable
{
    /// <summary>The slots of each client. Those below 16 move from A to B, 100 and 101 stay on A, and the last two are B's own.</summary>
    private static readonly int[][] ClientSlots = [[0, 100], [5, 101], [6000, 6001]];

    private readonly DateTimeOffset start = TimeProvider.System.GetUtcNow();
    private readonly List<Workload> clients = [];
    private readonly EngineServer standalone;

    private FuzzRun(EngineCluster cluster, EngineServer standalone, FuzzCase drawn) =>
        (Cluster, this.standalone, Case) = (cluster, standalone, drawn);

    public EngineCluster Cluster { get; }

    public FuzzCase Case { get; private set; }

    /// <summary>The client of the first slot that moves.</summary>
    public Workload MovingClient => clients[0];

    private EngineServer Replica => Cluster.Servers[3];

    public static async Task<FuzzRun> StartAsync(Engine engine, FuzzCase drawn)
    {
        // With one entry per node, approximate trimming does not depend on how a stream was built.
        const string ExactTrimming = "stream-node-max-entries 1";
        string[] settings =
        [
            ExactTrimming, "maxmemory-policy volatile-ttl", drawn.Databases > 1 ? $"cluster-databases {drawn.Databases}" : "",
            drawn.Disabled is null ? "" : $"rename-command {drawn.Disabled} \"\"",
        ];
        var run = new FuzzRun(
            await EngineCluster.StartAsync(engine, settings), new EngineServer(engine, "cluster-enabled no", ExactTrimming), drawn);
        try
        {
            await run.PrepareAsync();
            return run;
        }
        catch
        {
            await run.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs the workload from before a move until its clients have written after it.</summary>
    public async Task<T> DuringAsync<T>(Func<Task<T>> move)
    {
        using var stop = new CancellationTokenSource();
        var running = Task.WhenAll(clients.Select(client => Task.Run(() => client.RunAsync(stop.Token))));
        try
        {
            var result = await move();
            await Task.WhenAny(running, Task.WhenAll(clients.Select(client => AfterCallsAsync(client, 20))));
            return result;
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }

    public async Task DropReplicaLinksAsync()
    {
        for (var i = 0; i < Case.LinkDrops; i++)
        {
            await AfterCallsAsync(clients[^1], 10);
            if (Case.DropsForceFullSync)
            {
                await Cluster.B.RunAsync("DEBUG CHANGE-REPL-ID");
            }

            await Cluster.B.RunAsync("CLIENT KILL TYPE replica");
        }
    }

    /// <summary>The slots' owners and B's replica have the data of the standalone server.</summary>
    public async Task AssertNoDifferenceAsync()
    {
        var differences = await DifferencesAsync();
        var key = differences.FirstOrDefault()?.Split(' ').FirstOrDefault(word => word.StartsWith('{')) ?? "";
        Assert.True(
            differences.Count == 0,
            string.Join('\n', [$"{differences.Count} differences:", .. differences.Take(12), .. HistoryOf(key).TakeLast(40)]));
    }

    private async Task<List<string>> DifferencesAsync()
    {
        await ReplayAsync();
        await Cluster.SettleAsync();

        // A full cache evicts for any command, and an expiry reaches the replica later.
        await Cluster.RunOnAllAsync("CONFIG SET maxmemory 1gb");
        await Cluster.RunOnAllAsync("DEBUG SET-ACTIVE-EXPIRE 0");
        await EngineCluster.SyncAsync(Cluster.B, Replica);
        var differences = new List<string>();
        foreach (var slot in ClientSlots.SelectMany(slots => slots))
        {
            var owner = await Cluster.OwnerOfAsync(slot);
            var expected = await KeyspaceDump.ReadAsync(standalone, slot, Case.Databases, start);
            foreach (var server in owner == Cluster.B ? [owner, Replica] : new[] { owner })
            {
                var role = server == owner ? "owner" : "replica";
                var actual = await KeyspaceDump.ReadAsync(server, slot, Case.Databases, start);

                bool Counts(string line) => server == owner || IsReplicated(line);
                differences.AddRange(expected.Except(actual).Where(Counts).Select(line => $"the {role} of slot {slot} lacks: {line}"));
                differences.AddRange(actual.Except(expected).Where(Counts).Select(line => $"the {role} of slot {slot} also has: {line}"));
            }
        }

        var (primary, replica) = ((await Cluster.B.InfoAsync()).Keys, (await Replica.InfoAsync()).Keys);
        if (primary != replica)
        {
            differences.Add($"the target has {primary} keys, and its replica {replica}");
        }

        return differences;
    }

    // With or without a move, servers do not replicate the count of a repeated delivery, nor XDELEX DELREF of a deleted message.
    private bool IsReplicated(string line) => line.Split(' ') switch
    {
        [.., KeyspaceDump.Deliveries, _] => false,
        [_, var key, "group", _, "pending", var id, ..] => !clients.SelectMany(client => client.Log).Any(write =>
            write.Name == "xdelex" && write.Words.Contains("DELREF") && write.Words.Contains(key) && write.Words.Contains(id[1..])),
        _ => true,
    };

    /// <summary>The acknowledged writes that name a key, for finding the cause of a difference.</summary>
    private IEnumerable<string> HistoryOf(string key) => clients.SelectMany(client => client.Log).Where(write => write.Words.Contains(key))
        .Select(write => $"db{write.Database} {string.Join(' ', write.Words.Take(20))} -> {string.Concat($"{write.Reply}".Take(100))}");

    public async ValueTask DisposeAsync()
    {
        clients.ForEach(client => client.Dispose());
        await standalone.DisposeAsync();
        await Cluster.DisposeAsync();
    }

    private static Task AfterCallsAsync(Workload client, int calls)
    {
        var mark = client.Calls + calls;
        return Eventually.TrueAsync("a client has been served", () => Task.FromResult(client.Calls >= mark));
    }

    // These keys expire first, so the policy evicts none of the workload's.
    private static async Task FillCacheAsync(EngineServer server, int slot)
    {
        const string Script = "for i = 1, 10000 do redis.call('SET', KEYS[1] .. i, string.rep('v', 1000), 'EX', 1200) end";
        await server.TryAsync("EVAL", Script, "1", EngineCluster.Key(slot));
        await server.LimitMemoryAsync(0);
    }

    private async Task PrepareAsync()
    {
        await standalone.StartAsync();
        await Cluster.AddReplicaAsync(Cluster.B);
        await Task.WhenAll(Cluster.Servers.Take(3).Select(server => server.TryAsync("FUNCTION", "LOAD", Workload.Library)));
        await standalone.RunAsync("RPUSH sample a b");
        var dump = (await standalone.RunAsync("DUMP sample")).Text!;
        var listed = (await WriteCommand.ListAsync(standalone)).Where(command => command.Name != Case.Disabled?.ToLowerInvariant());
        Case = Case with { Commands = [.. listed.Where(Case.Includes)] };
        foreach (var slots in ClientSlots)
        {
            var random = new Random((10_000 * Case.Seed) + slots[0]);
            clients.Add(new Workload(Cluster, Case, new CommandDrawer(random, Case.Databases, dump, start), random, slots));
        }

        await Task.WhenAll(clients.Select(async client =>
        {
            await client.PopulateAsync();
            await (Case.WarmsUp ? client.WarmUpAsync() : Task.CompletedTask);
        }));

        // These keys make the copy take a fifth of a second, and make a full target evict.
        await Cluster.FillAsync([10], keysPerSlot: 200, valueBytes: Case.HasFullTarget ? 3000 : 10);
        await Cluster.A.RunAsync("CONFIG SET rdb-key-save-delay 700");
        await (Case.HasFullSource ? FillCacheAsync(Cluster.A, 200) : Task.CompletedTask);
        await (Case.HasFullTarget ? FillCacheAsync(Cluster.B, 7000) : Task.CompletedTask);
        await (Case.NeedsReplicaToWrite ? Cluster.B.RunAsync("CONFIG SET min-replicas-to-write 1") : Task.CompletedTask);
    }

    private async Task ReplayAsync()
    {
        using var connection = await standalone.ConnectAsync();
        foreach (var batch in clients.SelectMany(client => client.Log).Chunk(200))
        {
            await connection.PipelineAsync([.. batch.SelectMany(write => new[] { ["SELECT", $"{write.Database}"], write.ForReplay() })]);
        }
    }
}
