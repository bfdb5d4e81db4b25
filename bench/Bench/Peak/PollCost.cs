namespace ShardConsole.Bench;

/// <summary>What a control plane with default options costs an idle server.</summary>
internal static class PollCost
{
    /// <summary>A multiple of the default poll interval.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(20);

    /// <summary>Per cent of a core. Two clusters of the same age run side by side, and one of them is watched.</summary>
    public static async Task<double> PercentAsync(PeakSettings settings)
    {
        using var cleanup = new Cleanup();
        var clusters = await Task.WhenAll(
            new[] { false, true }.Select(watched => Task.Run(() => PeakCluster.Start(settings, watched, cleanup))));
        await Task.WhenAll(clusters.Select(cluster => Tenants.CreateAsync(cluster)));
        await PeakConsole.WatchAsync(clusters[1], Checkout.Own.ControlPlane, cleanup);

        // Our nodes recompile a method after 30 calls, and they report once a second.
        await Task.Delay(TimeSpan.FromSeconds(settings.IsOurs ? 40 : 2));
        var (began, before) = (TimeProvider.System.GetTimestamp(), Array.ConvertAll(clusters, cluster => cluster.CpuSeconds().Average()));
        await Task.Delay(Window);
        var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        var percent = clusters.Select((cluster, i) => 100 * (cluster.CpuSeconds().Average() - before[i]) / seconds).ToList();
        Console.WriteLine($"An idle server uses {percent[0]:0.00} % of a core without a control plane and {percent[1]:0.00} % with one.");
        return percent[1] - percent[0];
    }
}
