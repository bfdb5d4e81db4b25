using System.CommandLine;

namespace ShardConsole.Bench;

/// <summary>
/// Replays a daily peak that saturates one of three primaries while the cluster as a whole has room, once per policy, and compares
/// what clients see. The method is described in docs/reference/benchmark-methods.md.
/// </summary>
internal static class PeakBench
{
    /// <summary>The command.</summary>
    public static Command Create() =>
        PeakSettings.Command(settings => settings.IsStep ? StepBench.RunAsync(settings) : RunAsync(settings));

    private static async Task<int> RunAsync(PeakSettings settings)
    {
        if (PeakCluster.ReportMissing(settings.Engine) || Read(settings) is not { } series)
        {
            return 1;
        }

        var policies = PolicyRun.Policies.Where(policy => settings.Only is null || settings.Only == policy)
            .Where(policy => policy != PolicyRun.Rebalance || settings.Engine == "valkey").ToList();
        var capacity = policies.Count > 0 ? await Calibration.CapacityAsync(settings) : 0;
        var results = new List<PolicyResult>();
        foreach (var policy in policies)
        {
            Console.Error.WriteLine($"replaying with policy {policy}");
            results.Add(await new PolicyRun(settings, series, capacity).RunAsync(policy));
        }

        var report = new PeakReport(settings, series, results);
        if (results.Count > 0)
        {
            report.PrintTables(capacity);
        }

        report.PrintResult(settings.Only is null or "poll" ? await PollCost.PercentAsync(settings) : null);
        return results.TrueForAll(result => result.Lost == 0) ? 0 : 1;
    }

    private static PeakSeries? Read(PeakSettings settings)
    {
        try
        {
            return PeakSeries.Read(settings);
        }
        catch (ArgumentException e)
        {
            Console.WriteLine(e.Message);
            return null;
        }
    }
}
