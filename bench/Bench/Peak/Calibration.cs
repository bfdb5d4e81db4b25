namespace ShardConsole.Bench;

/// <summary>Finds a primary's capacity on this machine: the request rate at which it uses as much CPU as its quota allows.</summary>
internal static class Calibration
{
    private const double WarmUpRate = 2000;
    private const int Rounds = 9;

    /// <summary>Requests per second, measured on a cluster of its own so that no control plane sees the load.</summary>
    public static async Task<double> CapacityAsync(PeakSettings settings)
    {
        using var cleanup = new Cleanup();
        var cluster = PeakCluster.Start(settings, watched: false, cleanup);
        var tenants = await Tenants.CreateAsync(cluster, settings.ListLength);
        var load = cleanup.Add(new PooledLoad(cluster, tenants, settings.Connections));
        await WarmUpAsync(settings, load);

        // The cost of a request falls as the rate rises, so the rate is found by iteration, not from one measurement.
        var estimates = new List<double> { FirstEstimate(settings) };
        for (var round = 0; round < Rounds; round++)
        {
            var requests = Schedule.Steady([1, settings.OthersRatio, settings.OthersRatio], estimates[^1], 0, 2).ToList();
            var before = cluster.CpuSeconds()[0];
            await load.RunAsync(requests, TimeProvider.System.GetTimestamp());
            var used = cluster.CpuSeconds()[0] - before;
            var millicores = 1000 * estimates[^1] * used / requests.Count(request => Tenants.HomeOf(request.Tenant) == 0);
            Console.Error.WriteLine($"calibration: {estimates[^1]:0} requests/s take {millicores:0} millicores");
            estimates.Add(estimates[^1] * settings.QuotaMillicores / millicores);
        }

        return Math.Round(estimates.TakeLast(5).Order().ElementAt(2));
    }

    public static double FirstEstimate(PeakSettings settings) =>
        settings.QuotaMillicores * (settings.IsOurs ? 22 : 60.0) / RelativeCost(settings);

    /// <summary>Loads every primary until its code is compiled. Under a quota, compiling would stall a young node for seconds.</summary>
    public static Task WarmUpAsync(PeakSettings settings, PooledLoad load) => load.RunAsync(
        Schedule.Steady([1, 1, 1], WarmUpRate / RelativeCost(settings), 0, settings.IsOurs ? 10 : 1),
        TimeProvider.System.GetTimestamp());

    // Roughly what a read costs compared with a GET. It sets only the warm-up rate and the first estimate.
    private static double RelativeCost(PeakSettings settings) => 1 + (settings.ListLength / 1000.0) + (settings.ScriptLoops / 2000.0);
}
