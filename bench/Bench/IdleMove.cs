using System.Globalization;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>Moves 100 MB of 1 KB values between two servers, without a rate limit and without clients.</summary>
internal static class IdleMove
{
    private const int Keys = 100_000;
    private const int ValueBytes = 1000;
    private const double Megabytes = Keys * ValueBytes / 1e6;

    /// <summary>Prints a row for the nodes and for each engine that migrates atomically; returns the fields of the RESULT line.</summary>
    /// <param name="cluster">Serving, and empty.</param>
    public static async Task<string> CompareAsync(ReshardCluster cluster)
    {
        var ours = Row("nodes", await NodesAsync(cluster));
        var best = Engine.Installed.Where(engine => engine.MigratesAtomically)
            .Select(engine => Row(engine.Name, SecondsOf(engine))).DefaultIfEmpty(double.NaN).Max();
        return string.Create(CultureInfo.InvariantCulture, $"idle_mbps={ours:0.0} idle_peer_mbps={best:0.0} idle_ratio={ours / best:0.00}");
    }

    private static async Task<double> NodesAsync(ReshardCluster cluster)
    {
        var count = cluster.Map.SegmentCount;
        var segments = cluster.SegmentsOf(0, count / 6);
        var moved = segments.ToHashSet();
        Fill((await SlotPorts.ReadAsync(cluster.Clients))[segments[0].Value * (Slot.Count / count)],
            slot => moved.Contains(SegmentId.OfSlot(slot, count)));
        await cluster.LimitAsync(segments.Count);

        // There and back first, so that the nodes have compiled their code as the engines have.
        await MoveAsync(cluster, "first", segments, 0, 1);
        await MoveAsync(cluster, "back", segments, 1, 0);
        return await MoveAsync(cluster, "again", segments, 0, 1);
    }

    /// <summary>Prints what one move costs the three nodes, and returns its seconds.</summary>
    private static async Task<double> MoveAsync(ReshardCluster cluster, string name, IReadOnlyList<SegmentId> segments, int from, int to)
    {
        async Task<double[]> CountAsync() =>
        [
            cluster.CpuSeconds,
            (await cluster.CounterAsync("shardconsole_store_commits_total"))[""],
            (await cluster.CounterAsync("shardconsole_store_bytes_total"))[""] / 1e6,
        ];

        var before = await CountAsync();
        await cluster.MoveAsync($"idle-{name}", segments, from, to);
        var cost = (await CountAsync()).Zip(before, (now, then) => now - then).ToList();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  nodes, {name}: {cluster.MovedSeconds():0.00} s, {cost[0]:0.00} s of CPU, {cost[1]:0} commits, {cost[2]:0} MB stored"));
        return cluster.MovedSeconds();
    }

    private static double SecondsOf(Engine engine)
    {
        using var cluster = new EngineCluster(engine);
        cluster.Create();
        Fill(cluster.Ports[0], slot => slot < EngineCluster.MovedSlots);

        // A running fork would delay the migration's own.
        RedisClient.WaitFor(
            cluster.Ports[0], "INFO persistence", "aof_rewrite_in_progress:0", TimeProvider.System, TimeSpan.FromMinutes(1));
        var began = TimeProvider.System.GetTimestamp();
        cluster.Migrate();
        return TimeProvider.System.GetElapsedTime(began).TotalSeconds;
    }

    private static void Fill(int port, Func<int, bool> isMoved)
    {
        var random = new Random(1);
        using var pipe = new RespPipe(port);
        pipe.Send(Enumerable.Range(0, int.MaxValue).Select(i => $"k{i}").Where(key => isMoved(Slot.Of(Encoding.ASCII.GetBytes(key))))
            .Take(Keys).Select(key => new[] { "SET", key, random.GetHexString(ValueBytes) }), 200);
    }

    private static double Row(string name, double seconds)
    {
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{$"{name}, no clients",-24}{Megabytes,8:0.0}{seconds,9:0.00}{Megabytes / seconds,8:0.0}"));
        return Megabytes / seconds;
    }
}
