using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Standby;

public enum ClusterKind
{
    Nodes,
    Valkey,
}

/// <summary>A move as the cluster itself reports it.</summary>
internal sealed record SeenMove(int Segment, bool IsDone);

/// <summary>A real cluster whose copies take seconds, so that a control plane can be stopped during one.</summary>
internal interface ISteeredCluster : IAsyncDisposable
{
    string[] Flags { get; }

    /// <summary>The body of PATCH /limits for one move at a time.</summary>
    /// <param name="crawl">A copy is to take a minute, if the cluster can speed it up later.</param>
    object Limits(bool crawl);

    Task FillAsync(IEnumerable<int> segments);

    /// <summary>Every move that was ever started, once for each start.</summary>
    Task<List<SeenMove>> MovesAsync();

    Task AssertKeysAsync();
}

internal sealed class SteeredNodes(TestCluster cluster) : ISteeredCluster
{
    private const int Segments = 64;
    private static readonly string Value = new('v', 2000);

    private readonly List<string> keys = [];

    public string[] Flags =>
    [
        "--local-nodes", "0", "--seed-admin", string.Join(',', cluster.Nodes.Select(node => $"127.0.0.1:{node.AdminPort}")),
        "--cluster-key-file", Path.Combine(Path.GetDirectoryName(cluster.Nodes[0].Folder)!, "cluster.key"),
    ];

    public object Limits(bool crawl) => new
    {
        maxConcurrentMoves = 1,
        batchSegments = 1,
        nodeBytesPerSecond = crawl ? 1000 : 1_000_000,
        cutOverLimitMs = 10_000,
        retainSeconds = 3600,
    };

    public static async Task<ISteeredCluster> StartAsync(int count, IEnumerable<string> controlPlanes) => new SteeredNodes(
        await TestCluster.StartAsync(
            count, null, 2,
            ["--segments", $"{Segments}", "--cpu-millicores", "100000", .. controlPlanes.Select(url => $"--control-plane={url}")]));

    public async Task FillAsync(IEnumerable<int> segments)
    {
        keys.AddRange(segments.SelectMany(segment => Keys.In(new SegmentId((ushort)segment), Segments, 30, "fill")));
        using var client = Client();
        foreach (var key in keys)
        {
            Assert.Equal("+OK", (await client.RepeatAsync("SET", key, Value)).ToString());
        }
    }

    public async Task<List<SeenMove>> MovesAsync() =>
    [
        .. (await cluster.Admin.MigrationsAsync(await cluster.MetaLeaderAsync())).GroupBy(move => (move.PlanHash, move.MoveNumber))
            .SelectMany(attempts => attempts.Where(move => move.Attempt == 1)
                .Select(first => new SeenMove(first.Segment.Value, attempts.Any(move => move.Phase.IsCommitted())))),
    ];

    public async Task AssertKeysAsync()
    {
        using var client = Client();
        foreach (var key in keys)
        {
            Assert.Equal(Value, (await client.RepeatAsync("GET", key)).Text);
        }
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    private ShardedClient Client() => new([.. cluster.Nodes.Select(node => node.ClientPort)]);
}

internal sealed class SteeredValkey(EngineCluster cluster) : ISteeredCluster
{
    private const int SlotsPerSegment = 16;

    public string[] Flags => ["--fleet", "redis", "--redis", cluster.A.Name, "--allow-moves"];

    public object Limits(bool crawl) => new { maxConcurrentMoves = 1, batchSegments = 1 };

    public static async Task<ISteeredCluster> StartAsync() =>
        new SteeredValkey(await EngineCluster.StartAsync(Engine.Valkey, ["rdb-key-save-delay 700000"]));

    public async Task FillAsync(IEnumerable<int> segments)
    {
        foreach (var segment in segments)
        {
            await cluster.FillAsync([segment * SlotsPerSegment]);
        }
    }

    public async Task<List<SeenMove>> MovesAsync() =>
    [
        .. (await Task.WhenAll(cluster.Servers.Select(server => server.JobsAsync()))).SelectMany(jobs => jobs).Where(job => !job.IsImport)
            .Select(job => new SeenMove(job.Slots.Slots.First() / SlotsPerSegment, !job.IsLive)),
    ];

    public Task AssertKeysAsync() => cluster.AssertKeysAsync();

    public ValueTask DisposeAsync() => cluster.DisposeAsync();
}
