using System.Globalization;
using System.Text;
using System.Text.Json;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Core.Patterns;
using StackExchange.Redis;

namespace ShardConsole.Bench.Patterns;

/// <summary>Where a trial's chain occurs.</summary>
internal enum ChainSource
{
    /// <summary>In the requests to the nodes.</summary>
    Live,

    /// <summary>In an imported log, while the nodes get random requests.</summary>
    Import,
    Both,
}

/// <summary>One chain among random requests, through real nodes, the real import and REST. Everything is drawn from the seed.</summary>
internal sealed class PatternTrial(int seed)
{
    private const int Segments = 1024, LiveSeconds = 40, MostLiveClients = 16, MostLoggedVisits = 300_000;

    /// <summary>Live samples show enough of a chain from this share of the visits.</summary>
    private const double EnoughLiveShare = 0.02;

    private readonly ChainSource source = (ChainSource)(seed % 3);
    private readonly bool isOnOneNode = seed / 3 % 2 == 0;
    private readonly VisitTraffic traffic = new(seed, seed % 2 == 0 ? 1000 : 80);

    /// <summary>The share of the visits that the log holds.</summary>
    private readonly double sampling = Math.Pow(10, -new Random(seed).Next(3));

    /// <summary>Prints its result. True if the chain is listed as it should be, and nothing else.</summary>
    public async Task<bool> RunAsync()
    {
        var folder = Path.Combine(Peer.Folder, $"patterns-{seed}");
        string[] command = ["dotnet", .. Peer.Product("ControlPlane", "--data", folder, "--port", "0", "--base-port", "0")];
        using var console = await ConsoleClient.StartAsync(command, folder, TimeProvider.System);
        await Until.TrueAsync("the nodes lead their shards", async () => (await console.GetAsync("/api/v1/shards")) is var shards
            && shards.GetArrayLength() > 0 && shards.EnumerateArray().All(IsSettled));
        var nodes = JsonDocument.Parse(await File.ReadAllTextAsync(Path.Combine(folder, "local-cluster.json"))).RootElement;
        var address = $"127.0.0.1:{nodes.GetProperty("nodes")[0].GetProperty("clientPort")}";

        var (names, firstNodes) = await NamesAsync(address);
        await SendAsync(address, names);
        if (source != ChainSource.Live)
        {
            await ImportAsync(console, names);
        }

        var since = await SearchedAtAsync(console);
        await Until.TrueAsync("the patterns are searched", async () => await SearchedAtAsync(console) != since);
        int[] expected = [.. (source == ChainSource.Live ? firstNodes : traffic.Chain).Select(key => SegmentOf(names[key]))];
        return await JudgeAsync(console, expected, [.. traffic.Chain.Select(key => SegmentOf(names[key]))]);
    }

    private static bool IsSettled(JsonElement shard) => shard.GetProperty("now").ValueKind == JsonValueKind.Number
        && shard.GetProperty("leader").ToString() == shard.GetProperty("preferredLeader").ToString();

    private static int SegmentOf(string key) => SegmentId.OfSlot(Slot.Of(Encoding.UTF8.GetBytes(key)), Segments).Value;

    private static async Task<string> SearchedAtAsync(ConsoleClient console) =>
        (await console.GetAsync("/api/v1/patterns")).GetProperty("at").ToString();

    private static async Task<List<JsonElement>> ListAsync(ConsoleClient console, string what) =>
        [.. (await console.GetAsync($"/api/v1/patterns/{what}")).GetProperty("items").EnumerateArray()];

    private static int[] SegmentsOf(JsonElement pattern) => [.. pattern.GetProperty("segments").EnumerateArray().Select(s => s.GetInt32())];

    // The second key of a chain that crosses nodes is on another node than the rest. Returns the keys of the first one's node too.
    private async Task<(string[] Names, int[] OnFirstNode)> NamesAsync(string address)
    {
        await using var redis = await ConnectionMultiplexer.ConnectAsync($"{address},allowAdmin=true");
        var cluster = (await redis.GetServer(address).ClusterNodesAsync())!;
        var (home, names) = (cluster.GetBySlot(0)!.NodeId, Enumerable.Range(0, traffic.Keys).Select(key => $"tenant:{key}").ToList());
        int[] onFirstNode = [.. traffic.Chain.Where(key => isOnOneNode || key != traffic.Chain[1])];
        foreach (var key in traffic.Chain)
        {
            var taken = names.Select(SegmentOf).ToHashSet();
            names.Add(Enumerable.Range(0, int.MaxValue).Select(n => $"step{key - traffic.Keys}:{n}")
                .First(name => !taken.Contains(SegmentOf(name)) && (cluster.GetBySlot(name)!.NodeId == home) == onFirstNode.Contains(key)));
        }

        return ([.. names], onFirstNode);
    }

    private Task SendAsync(string address, string[] names) =>
        Task.WhenAll(Enumerable.Range(0, Math.Min(MostLiveClients, traffic.Clients)).Select(async client =>
        {
            await using var redis = await ConnectionMultiplexer.ConnectAsync(address);
            using var end = new CancellationTokenSource(TimeSpan.FromSeconds(LiveSeconds));
            foreach (var (visit, key) in traffic.OfOneClient(client, hasChain: source != ChainSource.Import))
            {
                await redis.GetDatabase().StringGetAsync(names[key]);
                await Task.Delay(visit % 4 == 0 ? Math.Min(MostLiveClients, traffic.Clients) : 0);
                if (end.IsCancellationRequested)
                {
                    return;
                }
            }
        }));

    private async Task ImportAsync(ConsoleClient console, string[] names)
    {
        var (path, start) = (Path.Combine(Peer.Folder, "visits.csv"), TimeProvider.System.GetUtcNow().AddDays(-2));
        var visits = (int)Math.Clamp(10 * sampling * traffic.EnoughVisits, traffic.EnoughVisits / 10, MostLoggedVisits);
        var rows = traffic.Requests(visits).Select((request, row) => string.Create(
            CultureInfo.InvariantCulture, $"{start.AddMilliseconds(row / 2):O},{names[request.Key]},get,visitor{request.Visit}"));
        await File.WriteAllLinesAsync(path, rows.Prepend("timestamp,key,op,client"));
        await console.UploadAsync($"/api/v1/query-logs?fileName=visits.csv&amplify={Math.Round(1 / sampling)}", path);
        await Until.TrueAsync("the log is imported", async () => (await console.GetAsync("/api/v1/query-logs")).GetRawText()
            .Contains("\"state\":\"done\"", StringComparison.Ordinal));
    }

    private async Task<bool> JudgeAsync(ConsoleClient console, int[] expected, int[] planted)
    {
        var (chains, groups) = (await ListAsync(console, "chains"), await ListAsync(console, "clumps"));
        var right = chains.Count(chain => SegmentsOf(chain).SequenceEqual(expected)
            && chain.GetProperty("mayBeIncomplete").GetBoolean() == (source == ChainSource.Live));
        var wrong = chains.Count - right + groups.Count(group => !SegmentsOf(group).All(planted.Contains));

        // Two keys that take turns on a connection have no order.
        var isDue = source != ChainSource.Live || (traffic.ChainShare >= EnoughLiveShare && expected.Length > 2);
        Console.WriteLine(
            $"seed {seed}, {source}, {(isOnOneNode ? "one node" : "several nodes")}, {traffic}: "
            + $"{(right > 0 ? "listed" : "not listed")}{(isDue ? "" : " (little evidence)")}, {wrong} false");
        return wrong == 0 && (right == 1 || !isDue);
    }
}
