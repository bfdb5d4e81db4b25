namespace ShardConsole.Bench;

/// <summary>
/// A primary's capacity in requests per second, kept current. On a shared machine the CPU cost of a request can double within a minute,
/// and a fixed rate would then overload the whole cluster, or no primary. So a reference cluster runs beside the measured one, and the
/// rate follows what its requests cost. No control plane sees it, and no move touches it.
/// </summary>
internal sealed class CapacityGauge : IDisposable
{
    private const int Rounds = 9;

    /// <summary>The share of each second's correction that is applied.</summary>
    private const double Gain = 0.6;

    private readonly CancellationTokenSource stopping = new();
    private readonly PeakSettings settings;
    private readonly PeakCluster cluster;
    private readonly PooledLoad load;
    private Task following = Task.CompletedTask;
    private volatile float capacity;

    private CapacityGauge(PeakSettings settings, PeakCluster cluster, PooledLoad load) =>
        (this.settings, this.cluster, this.load, capacity) = (settings, cluster, load, (float)Calibration.FirstEstimate(settings));

    public double Capacity => capacity;

    /// <summary>Calibrates, and then follows the cost until <paramref name="cleanup"/> ends it.</summary>
    public static async Task<CapacityGauge> StartAsync(PeakSettings settings, Cleanup cleanup)
    {
        var cluster = PeakCluster.Start(settings, watched: false, cleanup);
        var tenants = await Tenants.CreateAsync(cluster, settings.ListLength, loops: settings.ScriptLoops);
        var load = cleanup.Add(new PooledLoad(cluster, tenants, settings.Connections));
        await Calibration.WarmUpAsync(settings, load);
        cleanup.Add(cluster.Limit(settings));
        var gauge = cleanup.Add(new CapacityGauge(settings, cluster, load));
        gauge.following = gauge.FollowAsync(await gauge.CalibrateAsync());
        return gauge;
    }

    /// <summary>The mean capacity over the coming time.</summary>
    public async Task<double> MeanAsync(TimeSpan time)
    {
        var seen = new List<double>();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (seen.Count < time.TotalSeconds && await timer.WaitForNextTickAsync())
        {
            seen.Add(Capacity);
        }

        return seen.Average();
    }

    public void Dispose()
    {
        stopping.Cancel();
        Task.WaitAny(following);
        stopping.Dispose();
    }

    // A throttled server batches its requests, which makes them cheaper. The step has to exceed that higher capacity, so the first
    // primary is overloaded here. Our nodes gain so much from batching that three could then not carry the peak, so they are measured at
    // an even share of it. Returns what a request costs on the two others, relative to one on the first.
    private async Task<double> CalibrateAsync()
    {
        var ratios = new List<double>();
        var even = (settings.PeakRatio + ((PeakSeries.Primaries - 1) * settings.OthersRatio)) / PeakSeries.Primaries;
        for (var round = 0; round < Rounds; round++)
        {
            var (busy, usual) = await CostsAsync(settings.IsOurs ? even : settings.PeakRatio);
            capacity = (float)(settings.QuotaMillicores / busy);
            ratios.Add(usual / busy);
        }

        return ratios.TakeLast(5).Order().ElementAt(2);
    }

    private async Task FollowAsync(double ratio)
    {
        while (!stopping.IsCancellationRequested)
        {
            var (_, usual) = await CostsAsync(0);
            capacity *= (float)Math.Pow(settings.QuotaMillicores * ratio / usual / capacity, Gain);
        }
    }

    // Runs a second of load. Returns the milliseconds of CPU per request on the first primary and on the others.
    private async Task<(double First, double Others)> CostsAsync(double first)
    {
        var requests = Schedule.Steady([first, settings.OthersRatio, settings.OthersRatio], capacity, 0, 1).ToList();
        var before = cluster.CpuSeconds();
        await load.RunAsync(requests, TimeProvider.System.GetTimestamp());
        double[] used = [.. cluster.CpuSeconds().Zip(before, (now, then) => 1000 * (now - then))];
        var onFirst = requests.Count(request => Tenants.HomeOf(request.Tenant) == 0);
        return (used[0] / onFirst, used.Skip(1).Sum() / (requests.Count - onFirst));
    }
}
