namespace ShardConsole.Bench;

/// <summary>
/// The load of one of three primaries jumps over its capacity, in real time and with the product's default settings. Compares what
/// clients see without moves, and when the peak is a surprise, learned, announced, or announced for the wrong tenants.
/// The method is described in docs/reference/benchmark-methods.md.
/// </summary>
internal static class StepBench
{
    /// <summary>Returns the exit code.</summary>
    public static async Task<int> RunAsync(PeakSettings given)
    {
        if (PeakCluster.ReportMissing(given.Engine))
        {
            return 1;
        }

        // Reads search a list so that CPU use is proportional to the rate. A GET costs twice as much on an idle server as on a busy
        // one, which batches: a quarter of the capacity would take half of the quota, and the cluster would have no room for the peak.
        // With shorter lists, waking an unthrottled server is a large part of a request, and "25 %" takes up to 42 % of the quota.
        // Our nodes search a list twice as fast with warm caches as with cold ones, so their reads compute instead.
        var settings = given with { PeakRatio = 1.4, OthersRatio = 0.25, Connections = 16, ColdBytes = 200_000_000 };
        settings = given.IsOurs ? settings with { ScriptLoops = 100_000 } : settings with { ListLength = 40_000 };
        var report = new StepReport(settings);
        var lost = 0L;
        foreach (var policy in StepRun.Policies.Where(policy => settings.Only is null || settings.Only == policy))
        {
            Console.Error.WriteLine($"running policy {policy}");
            var result = await new StepRun(settings, policy).RunAsync();
            report.Print(result);
            lost += result.Lost;
        }

        report.PrintResult(lost);
        return lost == 0 ? 0 : 1;
    }
}
