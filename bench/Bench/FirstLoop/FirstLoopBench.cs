using System.CommandLine;
using System.Globalization;

namespace ShardConsole.Bench;

/// <summary>
/// The whole loop on a real request log: its past is imported as history, the next hours replayed at the clock's pace; the forecast makes plans,
/// which the manual's policy approves under the replay.
/// Beside it a second cluster gets the same history and the same replay, and no plan is approved there: at the same
/// time, so that what else the machine does meets both. What is compared: seconds in which a shard's measured load was over the sharding threshold.
/// </summary>
internal static class FirstLoopBench
{
    /// <summary>The command.</summary>
    public static Command Create() => LoopSettings.Command(RunAsync);

    private static async Task<int> RunAsync(LoopSettings settings)
    {
        if (!File.Exists(settings.Log))
        {
            Console.WriteLine($"missing: {settings.Log} (a request log of timestamp,key,op; name one with --log)");
            return 1;
        }

        if (settings.Counts is { } counts && !File.Exists(counts))
        {
            Console.WriteLine($"missing: {counts} (the request counts for the default log's history)");
            return 1;
        }

        var time = TimeProvider.System;
        var history = LoopHistory.Cut(settings, Peer.Folder);
        Console.Error.WriteLine(settings.Program is null ? "packing and installing" : $"running {settings.Program}");
        var program = settings.Program ?? InstalledTool.Install(Peer.Folder);
        using var moving = await LoopCluster.StartAsync(program, settings, history, "with", time);
        using var still = await LoopCluster.StartAsync(program, settings, history, "without", time);
        Console.Error.WriteLine("warming up");
        var loads = await Task.WhenAll(Task.Run(() => moving.WarmUpAsync(settings)), Task.Run(() => still.WarmUpAsync(settings)));
        var threshold = settings.Threshold ?? Math.Round(loads.Average() / settings.FleetShare, 1);
        Console.Error.WriteLine(string.Create(CultureInfo.InvariantCulture, $"at the peak rate the mean shard takes {loads[0]:0.0} and {loads[1]:0.0} mcore: threshold {threshold}"));
        await Task.WhenAll(moving.RestAsync(threshold), still.RestAsync(threshold));
        var runs = await Task.WhenAll(
            LoopRun.OfAsync(moving, settings, threshold, approve: true, time), LoopRun.OfAsync(still, settings, threshold, approve: false, time));
        Console.Error.WriteLine($"with moves, the fleet, mcore: {await moving.LevelsAsync()}");
        Console.Error.WriteLine($"without, the fleet, mcore: {await still.LevelsAsync()}");
        Print(settings, threshold, runs[0], runs[1]);
        return runs.All(r => r.Report.GetProperty("lost").GetInt64() == 0) ? 0 : 1;
    }

    private static void Print(LoopSettings settings, double threshold, LoopRun with, LoopRun without)
    {
        var c = CultureInfo.InvariantCulture;
        var (over, overWithout) = (with.Over(threshold), without.Over(threshold));
        Console.WriteLine(string.Create(c, $"log {Path.GetFileName(settings.Log)}, clock {settings.Clock}, amplify {settings.Amplify} over {settings.Spread} s, write share {settings.WriteShare}, threshold {threshold} mcore = {threshold / settings.NodeCpu:P0} of a node"));
        Console.WriteLine(with.Plan);
        Console.WriteLine($"{"",-8}{"predicted peak",24}{"highest measured",24}{"without moves",24}");
        Console.WriteLine($"{"shard",-8}{"before",12}{"after",12}{"before",12}{"after",12}{"predicted",12}{"measured",12}   (mcore)");
        foreach (var shard in without.MeasuredAfter.Keys.Order())
        {
            double[] row =
            [
                with.PredictedBefore.GetValueOrDefault(shard), with.PredictedAfter.GetValueOrDefault(shard), with.MeasuredBefore.GetValueOrDefault(shard),
                with.MeasuredAfter.GetValueOrDefault(shard), without.PredictedBefore.GetValueOrDefault(shard), without.MeasuredAfter[shard],
            ];
            Console.WriteLine(shard.PadRight(8) + string.Concat(row.Select(v => string.Create(c, $"{v,12:0}"))));
        }

        Console.WriteLine($"{"",-28}{"with moves",14}{"without",14}");
        void Row(string name, Func<LoopRun, double> value) => Console.WriteLine(string.Create(c, $"{name,-28}{value(with),14:0.##}{value(without),14:0.##}"));
        Row("requests", r => r.Report.GetProperty("requests").GetInt64());
        Row("errors", r => r.Report.GetProperty("errors").GetInt64());
        Row("acknowledged and lost", r => r.Report.GetProperty("lost").GetInt64());
        Row("keys read back", r => r.Report.GetProperty("verifiedKeys").GetInt64());
        Row("p50 latency, ms", r => r.Report.GetProperty("p50Micros").GetInt64() / 1000.0);
        Row("p99 latency, ms", r => r.Report.GetProperty("p99Micros").GetInt64() / 1000.0);
        Row("longest pause, ms", r => r.Report.GetProperty("longestMicros").GetInt64() / 1000.0);
        Row("behind schedule at most, s", r => r.Report.GetProperty("maxLagSeconds").GetDouble());
        Row("segments moved", r => r.Moved);
        Row("bytes moved", r => r.Bytes);
        Row("longest cut-over, ms", r => r.LongestCutOverMs);
        Row("seconds over threshold", r => r.Over(threshold));
        Console.WriteLine(string.Create(
            c,
            $"RESULT first-loop requests={with.Report.GetProperty("requests").GetInt64()} errors={with.Report.GetProperty("errors").GetInt64()} lost={with.Report.GetProperty("lost").GetInt64()} verified_keys={with.Report.GetProperty("verifiedKeys").GetInt64()} moved={with.Moved} longest_pause_ms={with.Report.GetProperty("longestMicros").GetInt64() / 1000.0:0.0} plan_lead_s={with.LeadSeconds:0.0} over_threshold_s={over:0} over_threshold_without_s={overWithout:0} plan_basis={with.Basis} threshold_millicores={threshold}"));
    }
}
