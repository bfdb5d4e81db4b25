namespace ShardConsole.Bench;

/// <summary>
/// Measures the servers' CPU each second, independently of the control plane, and sets the usual request rate. On a shared machine the
/// cost of a request can double within a minute, so the rate follows its cost on a reference server that no phase touches.
/// </summary>
internal sealed class CacheMeter(CacheCluster cluster, CacheLoad load, Journal journal)
{
    /// <summary>The primaries' mean CPU under the usual traffic, as a ratio of the quota.</summary>
    public const double Usual = 0.47;

    /// <summary>A primary above this, midway between the default comfort zone and its quota, needs relief.</summary>
    public const double Overloaded = 0.85;

    private const int WindowSeconds = 5;

    private readonly Queue<double[]> window = [];
    private double referenceCost = double.NaN;

    /// <summary>The share of the deviation from <see cref="Usual"/> that is corrected each second. It has to be 0 during a phase.</summary>
    public double Gain { get; set; }

    /// <summary>Each primary's CPU in the last second, as a ratio of the quota.</summary>
    public double[] Latest { get; private set; } = new double[CacheCluster.Shards];

    /// <summary>The same over the last five seconds.</summary>
    public double[] Recent { get; private set; } = new double[CacheCluster.Shards];

    public async Task RunAsync(string path, CancellationToken cancellation)
    {
        List<CacheServer> servers = [.. cluster.Servers, cluster.Reference];
        await using var series = new StreamWriter(path) { AutoFlush = true };
        series.WriteLine($"seconds,phase,usual_rate,served_rate,moved_slots,{string.Join(',', servers.Select(s => $"cpu_{s.Name}"))}");
        var (at, served, used) = (journal.Now, load.Served, servers.ConvertAll(server => server.QuotaSeconds));
        while (!cancellation.IsCancellationRequested)
        {
            await Task.Delay(1000, CancellationToken.None);
            var (seconds, requests, before) = (journal.Now - at, load.Served - served, used);
            (at, served, used) = (at + seconds, served + requests, servers.ConvertAll(server => server.QuotaSeconds));
            double[] cpu = [.. used.Zip(before, (now, then) => now >= then ? (now - then) / seconds : 0)];
            Record([.. Enumerable.Range(0, CacheCluster.Shards).Select(shard => cpu[servers.IndexOf(cluster.Primary(shard))])], seconds);
            Steer(cpu[^1]);
            series.WriteLine(
                $"{at:0},{journal.Current.Name},{load.UsualRate:0},{requests / seconds:0},{cluster.MovedSlots},"
                + string.Join(',', cpu.Select(ratio => $"{100 * ratio:0}")));
        }
    }

    private void Record(double[] primaries, double seconds)
    {
        window.Enqueue(primaries);
        if (window.Count > WindowSeconds)
        {
            window.Dequeue();
        }

        Latest = primaries;
        Recent = [.. primaries.Select((_, shard) => window.Average(second => second[shard]))];
        var phase = journal.Current;
        phase.HighestCpu = [.. phase.HighestCpu.Zip(Recent, Math.Max)];
        if (load.Traffic.ViralLevel > 0 && Recent.Max() > Overloaded)
        {
            phase.UnrelievedSeconds += seconds;
        }
    }

    private void Steer(double cost)
    {
        var before = double.IsNaN(referenceCost) ? cost : referenceCost;
        referenceCost = before + (0.3 * (cost - before));
        load.UsualRate *= before / referenceCost * Math.Pow(Math.Clamp(Usual / Latest.Average(), 0.7, 1.4), Gain);
    }
}
