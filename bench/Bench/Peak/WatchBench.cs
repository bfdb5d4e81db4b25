using System.CommandLine;
using System.Diagnostics;
using StackExchange.Redis;

namespace ShardConsole.Bench;

/// <summary>What a control plane costs all day beside a Valkey cluster: default options, traffic in every segment, no page open.</summary>
internal static class WatchBench
{
    private const int Keys = 50_000;
    private const int RequestsPerSecond = 2000;
    private const int Batch = 200;
    private const int LoggedPerBucket = 1000;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var primaries = Given.Whole("--primaries", 0, "Valkey primaries, at least 3; 0: first 6, then 60", least: 0);
        var days = Given.Whole("--days", 14, "Days of imported history", least: 0);
        var seconds = Given.Whole("--seconds", 300, "Seconds that are measured; each 300 have one forecast");
        var settle = Given.Whole("--settle", 120, "Seconds before that", least: 0);
        var program = Scale.ControlPlaneBench.ProgramOption();
        primaries.Validators.Add(given =>
        {
            if (given.GetValueOrDefault<int>() is 1 or 2)
            {
                given.AddError("--primaries must be 0, or at least 3.");
            }
        });
        var command = new Command("watch", "The control plane's CPU and memory beside a Valkey cluster.")
        {
            primaries, days, seconds, settle, program,
        };
        command.SetAction(async (given, _) =>
        {
            var passed = !PeakCluster.ReportMissing("valkey");
            foreach (var count in given.GetValue(primaries) is > 0 and var only ? [only] : new[] { 6, 60 })
            {
                passed = passed && await RunAsync(
                    given.GetRequiredValue(program), count, given.GetValue(days), given.GetValue(seconds), given.GetValue(settle));
            }

            return passed ? 0 : 1;
        });
        return command;
    }

    private static async Task<bool> RunAsync(string program, int primaries, int days, int seconds, int settle)
    {
        using var cleanup = new Cleanup();
        var cluster = PeakCluster.StartValkey(primaries, millicores: 1000, cleanup);
        await using var client = await cluster.ConnectAsync();
        var console = await PeakConsole.WatchAsync(cluster, program, cleanup);
        await SendAsync(client.GetDatabase(), 20);
        if (days > 0)
        {
            await console.ImportAsync(WriteHistory(days), RequestsPerSecond * PeakSeries.StepSeconds / LoggedPerBucket);
        }

        await SendAsync(client.GetDatabase(), settle);
        var (began, before) = (TimeProvider.System.GetTimestamp(), Native.CpuSeconds(console.ProcessId));
        await SendAsync(client.GetDatabase(), seconds);
        var cores = (Native.CpuSeconds(console.ProcessId) - before) / TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        using var process = Process.GetProcessById(console.ProcessId);
        var megabytes = process.WorkingSet64 / 1e6;

        // Linear scaling also multiplies the fixed costs, such as the 16,384 slots that any cluster has.
        var (scaled, measured) = (cores * 100 / primaries, await console.MeasuredShardsAsync());
        Console.WriteLine($"{"primaries",10}{"with measured load",20}{"control plane, cores",24}{"resident MB",14}");
        Console.WriteLine($"{primaries,10}{measured,20}{cores,24:0.000}{megabytes,14:0}");
        Console.WriteLine($"RESULT watch primaries={primaries} cores={cores:0.000} cores_per_100={scaled:0.000} mb={megabytes:0}");
        return measured == primaries;
    }

    // A daily wave of ±30 % that is at its mean now, where it meets the measured load.
    private static string WriteHistory(int days)
    {
        var (path, random, now) = (Path.Combine(Peer.Folder, "history.csv"), new Random(2), TimeProvider.System.GetUtcNow());
        using var log = new StreamWriter(path);
        log.WriteLine("timestamp,key,op,client");
        for (var ago = days * 86_400; ago > PeakSeries.StepSeconds; ago -= PeakSeries.StepSeconds)
        {
            var count = (int)(LoggedPerBucket * (1 + (0.3 * Math.Sin(ago * Math.Tau / 86_400))));
            for (var i = 0; i < count; i++)
            {
                var at = now.ToUnixTimeSeconds() - ago + (i * PeakSeries.StepSeconds / count);
                log.WriteLine($"{at},k{random.Next(Keys)},INCR,c{i}");
            }
        }

        return path;
    }

    private static async Task SendAsync(IDatabase database, int seconds)
    {
        var (random, began) = (new Random(1), TimeProvider.System.GetTimestamp());
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds((double)Batch / RequestsPerSecond));
        while (await timer.WaitForNextTickAsync() && TimeProvider.System.GetElapsedTime(began).TotalSeconds < seconds)
        {
            await Task.WhenAll(Enumerable.Range(0, Batch).Select(_ => database.StringIncrementAsync($"k{random.Next(Keys)}")));
        }
    }
}
