using System.Text;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using static ShardConsole.Bench.CollectionsBench;

namespace ShardConsole.Bench;

/// <summary>
/// The cost of changing one element in a small and in a large collection, and the large one's migration under load on other keys.
/// Each shard has one replica, so the traffic between the nodes is the migration stream and heartbeats.
/// </summary>
internal sealed class SizeCost(ReshardCluster cluster, int rounds, double seconds)
{
    private const int Small = 100;
    private const int Pipeline = 100;
    private const int OtherKeys = 10_000;
    private const int OtherPerSecond = 2000;
    private const string StoreBytes = "shardconsole_store_bytes_total";
    private const string SentBytes = "shardconsole_peer_sent_bytes_total";

    private readonly TimeProvider time = TimeProvider.System;
    private readonly Random random = new(1);
    private readonly int single = 2 * (int)(250 * seconds);
    private readonly int pipelined = Pipeline * (int)(400 * seconds);

    /// <summary>Prints the tables and the RESULT lines. Returns false if a client got an error.</summary>
    public static async Task<bool> RunAsync(int large, int rounds, double seconds)
    {
        using var cluster = new ReshardCluster(factor: 1);
        foreach (var port in cluster.Clients)
        {
            RedisClient.WaitFor(port, "CLUSTER INFO", "cluster_state:ok", TimeProvider.System, TimeSpan.FromMinutes(1));
        }

        await cluster.ReadyAsync();
        await cluster.LimitAsync(batch: 64, MigrationLimits.Default.NodeBytesPerSecond, retainSeconds: 3600);
        return await new SizeCost(cluster, rounds, seconds).RunAsync(large);
    }

    private async Task<bool> RunAsync(int large)
    {
        using var others = new OpenLoad(cluster.Clients, OtherKeys, clients: 4);
        await others.SaturateAsync(TimeSpan.FromSeconds(5));
        var (ratios, moves) = (new List<Cost>(), new List<Move>());
        Console.WriteLine($"{"one change",-16}{"latency µs",12}{"CPU µs",10}{"log bytes",12}{"stream bytes",14}");
        foreach (var type in CollectionType.All)
        {
            Sample[] samples = [new(type, Small), new(type, large)];
            var costs = await WriteCostsAsync(samples);
            await MigrateAsync(samples[0]);
            moves.Add(await MigrateUnderLoadAsync(samples[1], others));
            for (var i = 0; i < samples.Length; i++)
            {
                var cost = costs[i] = costs[i] with { Stream = await StreamBytesAsync(samples[i]) };
                Console.WriteLine($"{samples[i].Key,-16}{cost.Latency,12:0}{cost.Cpu,10:0.0}{cost.Log,12:0}{cost.Stream,14:0}");
            }

            var (few, many) = (costs[0], costs[1]);
            ratios.Add(new Cost(many.Latency / few.Latency, many.Cpu / few.Cpu, many.Log / few.Log, many.Stream / few.Stream));
        }

        Console.WriteLine($"\n{"migration",-16}{"MB sent",10}{"seconds",10}   other keys, p99/max in ms: before | during");
        moves.ForEach(m => Console.WriteLine($"{m.Key,-16}{m.Bytes / 1e6,10:0.0}{m.Seconds,10:0.0}   "
            + $"{m.Before.P99:0.0}/{m.Before.Max:0.0} | {m.During.P99:0.0}/{m.During.Max:0.0}"));
        foreach (var (type, ratio, move) in CollectionType.All.Zip(ratios, moves))
        {
            Console.WriteLine($"RESULT collections type={type.Name} latency={ratio.Latency:0.00} cpu={ratio.Cpu:0.00} log={ratio.Log:0.00} "
                + $"stream={ratio.Stream:0.00} migration_p99={move.During.P99 / move.Before.P99:0.00}");
        }

        if (others.Errors.Count > 0)
        {
            Console.WriteLine($"{others.Errors.Count} client errors, the first: {others.Errors.First}");
        }

        return others.Errors.Count == 0;
    }

    /// <summary>Fills the collections, and measures them in turn. The first round is a warm-up.</summary>
    private async Task<Cost[]> WriteCostsAsync(Sample[] samples)
    {
        var measured = samples.ToDictionary(sample => sample, _ => new List<Cost>());
        for (var round = 0; round <= rounds; round++)
        {
            foreach (var sample in samples)
            {
                using var pipe = await ConnectAsync(sample);
                if (round == 0)
                {
                    pipe.Send(sample.Type.Fill(sample.Key, sample.Elements), pipeline: 8);
                    pipe.Send(Changes(sample, 2 * pipelined), Pipeline);
                    continue;
                }

                var logged = await TotalAsync(StoreBytes);
                var latencies = Changes(sample, single).Select(command =>
                {
                    var began = time.GetTimestamp();
                    pipe.Send([command], pipeline: 1);
                    return time.GetElapsedTime(began).TotalMicroseconds;
                }).ToList();
                logged = await TotalAsync(StoreBytes) - logged;

                // Pipelined, so that the commit's cost does not hide the collection's.
                var cpu = cluster.CpuSeconds;
                pipe.Send(Changes(sample, pipelined), Pipeline);
                measured[sample].Add(new Cost(Median(latencies, l => l), (cluster.CpuSeconds - cpu) * 1e6 / pipelined, logged / single, 0));
            }
        }

        // The store's counter includes checkpoints, so the round with the fewest bytes shows the log alone.
        return [.. samples.Select(sample => measured[sample])
            .Select(costs => new Cost(Median(costs, c => c.Latency), Median(costs, c => c.Cpu), costs.Min(c => c.Log), 0))];
    }

    /// <summary>During the rollback window the new owner streams every write back, as the source did during the copy.</summary>
    private async Task<double> StreamBytesAsync(Sample sample)
    {
        using var pipe = await ConnectAsync(sample);
        var bytes = new List<double>();
        for (var round = 0; round < rounds; round++)
        {
            var sent = await TotalAsync(SentBytes);
            pipe.Send(Changes(sample, single), pipeline: 1);
            bytes.Add((await TotalAsync(SentBytes) - sent) / single);
        }

        await RetainingAsync(sample);
        return Median(bytes, b => b);
    }

    private async Task<Move> MigrateUnderLoadAsync(Sample sample, OpenLoad others)
    {
        var before = await others.RunAsync(OtherPerSecond, elapsed => elapsed.TotalSeconds < 5 * seconds);
        var sent = await TotalAsync(SentBytes);
        var moving = MigrateAsync(sample);
        var during = await others.RunAsync(OtherPerSecond, _ => !moving.IsCompleted);
        await moving;
        var move = await RetainingAsync(sample);
        var wallMs = move.Log.First(e => e.Phase == MigrationPhase.Retaining).UnixMs - cluster.Moved.Min(m => m.Log[0].UnixMs);
        return new Move(sample.Key, await TotalAsync(SentBytes) - sent, wallMs / 1e3, before, during);
    }

    private async Task MigrateAsync(Sample sample)
    {
        await cluster.ReadyAsync();
        var segment = cluster.Map.SegmentOf(sample.KeySlot);
        await cluster.MoveAsync(sample.Key, [segment], cluster.ShardOf(segment), (cluster.ShardOf(segment) + 1) % 3, untilCommit: true);
    }

    private async Task<MigrationStatus> RetainingAsync(Sample sample) => await cluster.RetainingAsync(sample.Key)
        ?? throw new InvalidOperationException($"The migration of {sample.Key} was aborted, or its rollback window ended early.");

    private async Task<RespPipe> ConnectAsync(Sample sample) => new((await SlotPorts.ReadAsync(cluster.Clients))[sample.KeySlot]);

    private IEnumerable<string[]> Changes(Sample sample, int count) => sample.Type.Changes(sample.Key, sample.Elements, count, random);

    private async Task<double> TotalAsync(string counter) => (await cluster.CounterAsync(counter)).Values.Sum();

    private sealed record Sample(CollectionType Type, int Elements)
    {
        // Padded, so that both keys take the same space in the log.
        public string Key => $"{Type.Name}:{Elements:D7}";

        public int KeySlot => Slot.Of(Encoding.ASCII.GetBytes(Key));
    }

    private sealed record Cost(double Latency, double Cpu, double Log, double Stream);

    private sealed record Move(string Key, double Bytes, double Seconds, LoadFigures Before, LoadFigures During);
}
