using System.CommandLine;
using StackExchange.Redis;

namespace ShardConsole.Bench;

/// <summary>What watching a large Valkey cluster costs the control plane, with default options and traffic in every segment.</summary>
internal static class WatchBench
{
    private const int Keys = 50_000;
    private const int RequestsPerSecond = 2000;
    private const int Batch = 200;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var primaries = Given.Whole("--primaries", 30, "Valkey primaries", least: 3);
        var seconds = Given.Whole("--seconds", 60, "Seconds that are measured");
        var settle = Given.Whole("--settle", 30, "Seconds before that", least: 0);
        var command = new Command("watch", "What watching many Valkey primaries costs the control plane.") { primaries, seconds, settle };
        command.SetAction((given, _) => RunAsync(given.GetValue(primaries), given.GetValue(seconds), given.GetValue(settle)));
        return command;
    }

    private static async Task<int> RunAsync(int primaries, int seconds, int settle)
    {
        if (PeakCluster.ReportMissing("valkey"))
        {
            return 1;
        }

        using var cleanup = new Cleanup();
        var cluster = PeakCluster.StartValkey(primaries, millicores: 1000, cleanup);
        await using var client = await cluster.ConnectAsync();
        var console = await PeakConsole.WatchAsync(cluster, cleanup);
        await SendAsync(client.GetDatabase(), settle);

        var (began, before) = (TimeProvider.System.GetTimestamp(), Native.CpuSeconds(console.ProcessId));
        await SendAsync(client.GetDatabase(), seconds);
        var cores = (Native.CpuSeconds(console.ProcessId) - before) / TimeProvider.System.GetElapsedTime(began).TotalSeconds;

        // Linear scaling also multiplies the fixed costs, such as the 16,384 slots that any cluster has.
        var (scaled, measured) = (cores * 100 / primaries, await console.MeasuredShardsAsync());
        Console.WriteLine($"{"primaries",10}{"with measured load",20}{"control plane, cores",24}{"scaled to 100 primaries",26}");
        Console.WriteLine($"{primaries,10}{measured,20}{cores,24:0.000}{scaled,26:0.000}");
        Console.WriteLine($"RESULT watch primaries={primaries} cores={cores:0.000} cores_per_100={scaled:0.000}");
        return measured == primaries ? 0 : 1;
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
