using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Bench;

/// <summary>Three nodes of the product on one core, with one shard each, and what the reshard benchmark does with them.</summary>
internal sealed class ReshardCluster : IDisposable
{
    private const int PollMs = 250;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    private readonly List<IReadOnlyList<int>> ports;
    private readonly Func<int, Peer> start;
    private readonly List<Peer> nodes;
    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
    private string admin = "";

    /// <param name="factor">Replication factor.</param>
    public ReshardCluster(int factor)
    {
        ports = [.. Enumerable.Range(0, 3).Select(_ => Peer.FreePorts(4))];
        var name = $"reshard-{factor}-{ports[0][0]}";
        var secret = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));
        var key = Path.Combine(Peer.Folder, name + ".key");
        File.WriteAllText(key, secret);
        start = i => Peer.StartNode([
            "--name", $"n{i + 1}", "--data", Path.Combine(Peer.Folder, $"{name}-{i + 1}"), "--client-port", $"{ports[i][0]}", "--peer-port", $"{ports[i][1]}",
            "--gossip-port", $"{ports[i][2]}", "--admin-port", $"{ports[i][3]}", "--cluster-key-file", key, "--shards-per-node", "1",
            .. i == 0 ? new[] { "--found", "3", "--replication-factor", $"{factor}" } : [], "--seed", $"127.0.0.1:{ports[(i + 1) % 3][2]}"], core: 0);
        nodes = [.. Enumerable.Range(0, 3).Select(start)];
        http.DefaultRequestHeaders.Add(AdminRoutes.KeyHeader, secret);
    }

    /// <summary>Client ports.</summary>
    public int[] Clients => [.. ports.Select(p => p[0])];

    /// <summary>The processes, in the order of <see cref="Clients"/>.</summary>
    public IReadOnlyList<Peer> Nodes => nodes;

    /// <summary>CPU time of the nodes so far, seconds.</summary>
    public double CpuSeconds => nodes.Sum(n => n.CpuSeconds());

    /// <summary>The map, from <see cref="ReadyAsync"/> on.</summary>
    public ShardMap Map { get; private set; } = null!;

    /// <summary>The migrations of the last <see cref="MoveAsync"/>: one more for each further attempt at a move.</summary>
    public IReadOnlyList<MigrationStatus> Moved { get; private set; } = [];

    /// <summary>Once it serves: finds the meta group's leader and reads the map.</summary>
    public async Task ReadyAsync()
    {
        admin = await MetaLeaderAsync();
        Map = (await http.GetFromJsonAsync<ClusterState>($"{admin}{AdminRoutes.Cluster}", JsonSerializerOptions.Web))!.Map;
    }

    /// <summary>Kills a node, and starts it again on its folder.</summary>
    public void Restart(int node)
    {
        nodes[node].Dispose();
        nodes[node] = start(node);
    }

    /// <summary>So many bytes a second (0: no limit), no retention by default, and so many segments of a pair under way at once.</summary>
    public Task LimitAsync(int batch, long bytesPerSecond = 0, int guardMs = 0, int retainSeconds = 0)
    {
        var rate = bytesPerSecond == 0 ? 1_000_000_000 : bytesPerSecond;
        return SendAsync(
            HttpMethod.Put, AdminRoutes.Limits, MigrationLimits.Default with { NodeBytesPerSecond = rate, ClusterBytesPerSecond = rate, RetainSeconds = retainSeconds, BatchSegments = batch, ClientP99GuardMicros = 1000 * guardMs });
    }

    /// <summary>The first segments of a shard by genesis' map.</summary>
    public IReadOnlyList<SegmentId> SegmentsOf(int shard, int count) =>
        [.. Enumerable.Range(0, Map.SegmentCount).Select(s => new SegmentId((ushort)s)).Where(s => Map.OwnerOf(s) == Map.Shards[shard].Id).Take(count)];

    /// <summary>The index of the shard that owns a segment in <see cref="Map"/>.</summary>
    public int ShardOf(SegmentId segment) => Map.Shards.Index().First(s => s.Item.Id == Map.OwnerOf(segment)).Index;

    /// <summary>Moves segments and waits until all moves have ended; answers how long asking for them took.</summary>
    /// <param name="untilCommit">Does not wait for the end of the rollback window.</param>
    public async Task<TimeSpan> MoveAsync(string plan, IReadOnlyList<SegmentId> segments, int from, int to, bool untilCommit = false)
    {
        var (source, target) = (Map.Shards[from].Id, Map.Shards[to].Id);

        // Not those that ended before, each time anew: the node has the same core to tell of them and to serve.
        var after = Moved.Select(m => m.Log[^1].RaftIndex).DefaultIfEmpty().Max();
        var time = TimeProvider.System;
        var began = time.GetTimestamp();
        foreach (var batch in segments.Select((s, i) => new StartMigration(plan, i + 1, s, source, target, "bench", "reshard")).Chunk(StartMigrations.Most))
        {
            await SendAsync(HttpMethod.Post, AdminRoutes.StartMigrations, new StartMigrations([.. batch]));
        }

        var asking = time.GetElapsedTime(began);
        for (Moved = []; Moved.Count(m => m.RetriedBy == 0) < segments.Count;)
        {
            await Task.Delay(PollMs);
            Moved = [.. (await http.GetFromJsonAsync<MigrationStatus[]>($"{admin}{AdminRoutes.Migrations}?after={after}", JsonSerializerOptions.Web))!
                .Where(m => m.PlanHash == plan && (m.Phase.IsEnded() || (untilCommit && m.Phase == MigrationPhase.Retaining)))];
            if (time.GetElapsedTime(began) > Limit)
            {
                throw new InvalidOperationException($"Only {Moved.Count} of {segments.Count} moves ended within {Limit.TotalMinutes:0} minutes.");
            }
        }

        return asking;
    }

    /// <summary>The plan's migration if it is in its rollback window; otherwise null.</summary>
    public async Task<MigrationStatus?> RetainingAsync(string plan)
    {
        // Only the leader knows a migration's progress.
        admin = await MetaLeaderAsync();
        return (await http.GetFromJsonAsync<MigrationStatus[]>($"{admin}{AdminRoutes.Migrations}", JsonSerializerOptions.Web))!
            .FirstOrDefault(m => m.PlanHash == plan && m.Phase == MigrationPhase.Retaining);
    }

    /// <summary>Seconds from the first to the last entry of the last <see cref="MoveAsync"/>. Throws if a move did not succeed.</summary>
    public double MovedSeconds() => Moved.FirstOrDefault(move => move.Phase != MigrationPhase.Done && move.RetriedBy == 0) is { } failed
        ? throw new InvalidOperationException($"A move ended as {failed.Phase}: {string.Join("; ", failed.Log.Select(e => e.Reason))}")
        : (Moved.Max(move => move.Log[^1].UnixMs) - Moved.Min(move => move.Log[0].UnixMs)) / 1000.0;

    /// <summary>A counter of the nodes' metrics, summed over the nodes, by its first label's value (empty where it has none).</summary>
    /// <param name="node">Null: all nodes.</param>
    public async Task<Dictionary<string, double>> CounterAsync(string name, int? node = null)
    {
        var sums = new Dictionary<string, double>();
        foreach (var port in node is { } one ? [ports[one]] : ports)
        {
            var text = await http.GetStringAsync($"http://127.0.0.1:{port[3]}{AdminRoutes.Metrics}");
            foreach (var line in text.Split('\n').Where(l => l.StartsWith(name + "{", StringComparison.Ordinal) || l.StartsWith(name + " ", StringComparison.Ordinal)))
            {
                var label = line.Split('"') is { Length: > 1 } parts ? parts[1] : "";
                sums[label] = sums.GetValueOrDefault(label) + double.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture);
            }
        }

        return sums;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        nodes.ForEach(n => n.Dispose());
        http.Dispose();
    }

    private async Task<string> MetaLeaderAsync()
    {
        var time = TimeProvider.System;
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < Limit; await Task.Delay(200))
        {
            foreach (var port in ports)
            {
                var state = (await http.GetFromJsonAsync<NodeState>($"http://127.0.0.1:{port[3]}{AdminRoutes.State}", JsonSerializerOptions.Web))!;
                if (state.Status.MetaLeader == state.Node)
                {
                    return $"http://127.0.0.1:{port[3]}";
                }
            }
        }

        throw new InvalidOperationException("Nobody leads the meta group.");
    }

    /// <summary>Sends a change to the meta group's leader, and again whenever the leader has changed. The changes are idempotent.</summary>
    private async Task SendAsync<T>(HttpMethod method, string route, T body)
    {
        var time = TimeProvider.System;
        for (var began = time.GetTimestamp(); ; await Task.Delay(PollMs), admin = await MetaLeaderAsync())
        {
            using var request = new HttpRequestMessage(method, admin + route) { Content = JsonContent.Create(body) };
            using var response = await http.SendAsync(request);
            var text = await response.Content.ReadAsStringAsync();
            IEnumerable<MetaAnswer> answers = response.StatusCode switch
            {
                HttpStatusCode.OK or HttpStatusCode.Conflict => [JsonSerializer.Deserialize<MetaAnswer>(text, JsonSerializerOptions.Web)!],
                HttpStatusCode.Accepted => JsonSerializer.Deserialize<StartedMigrations>(text, JsonSerializerOptions.Web)!.Answers,
                HttpStatusCode.MisdirectedRequest => [new MetaAnswer(false, 0, "unavailable", text)],
                _ => throw new InvalidOperationException($"{admin}{route} answered {(int)response.StatusCode}: {text}"),
            };
            if (answers.FirstOrDefault(answer => !answer.Accepted) is not { } refused)
            {
                return;
            }

            if (refused.Error is not ("unavailable" or "unknown") || time.GetElapsedTime(began) > Limit)
            {
                throw new InvalidOperationException($"{admin}{route} was refused: {refused.Detail}");
            }
        }
    }
}
