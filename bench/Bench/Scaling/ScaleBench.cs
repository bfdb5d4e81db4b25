using System.CommandLine;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Bench;

/// <summary>What scaling on a forecast saves: real series under the product, a fixed size, and target tracking.</summary>
internal static class ScaleBench
{
    public static Command Create()
    {
        var engine = Given.Text("--engine", "simulated", "simulated: real series beside two other policies; valkey: a day on real servers")
            .AcceptOnlyFromAmong("simulated", "valkey");
        var data = Given.Text("--data", Path.Combine("..", "shared", "data"), "The folder of series, with manifest.csv");
        var days = Given.Whole("--days", 0, "Days that are replayed; 0: four simulated days, or one on real servers", least: 0);
        var series = Given.Text("--series", "", "Only the series whose ids contain this");
        var noise = new Option<bool>("--noise") { Description = "On real servers: noise instead of a daily peak" };
        var only = Given.Only("answer: only the time of a capacity report for 100 primaries", "answer");
        var command = new Command("scale", "Servers and overload when scaling ahead, when reacting, and at a fixed size.")
        {
            engine, data, days, series, noise, only,
        };
        command.SetAction((given, _) => given.GetValue(only) is not null ? TimeAnswerAsync()
            : given.GetValue(engine) == "valkey" ? new ScaleDay(Math.Max(1, given.GetValue(days)), given.GetValue(noise)).RunAsync()
            : ReplayAsync(given.GetValue(data)!, given.GetValue(days) is > 0 and var count ? count : 4, given.GetValue(series)!));
        return command;
    }

    private static async Task<int> ReplayAsync(string data, int days, string part)
    {
        var all = File.Exists(Path.Combine(data, "manifest.csv"))
            ? ScaleSeries.Read(data, days).FindAll(series => series.Name.Contains(part, StringComparison.Ordinal)) : [];
        if (all.Count == 0)
        {
            Console.WriteLine($"missing: a series with a daily pattern and {days + 1} days in {data}/manifest.csv (see --data)");
            return 1;
        }

        var peers = all.ConvertAll(series => new TargetTracking(series));
        var ahead = new ScaleResult[all.Count];
        Console.WriteLine($"{"",-48}{"servers",10}{"overload, min",15}{"resizes a day",15}");
        await Parallel.ForAsync(0, all.Count, async (i, _) => Print($"{all[i].Name}, ahead", ahead[i] = await RunAsync(all[i])));

        var (ours, sized) = (ScaleResult.Mean(ahead), ScaleResult.Mean(peers.ConvertAll(peer => peer.Fixed())));
        var tracked = Enumerable.Range(40, 36)
            .Select(target => (Target: target, Result: ScaleResult.Mean(peers.ConvertAll(peer => peer.Track(target / 100.0))))).ToList();
        var asSafe = tracked.MinBy(t => (Math.Max(t.Result.OverloadMinutes, ours.OverloadMinutes), t.Result.Servers));
        var asCheap = tracked.MinBy(t => Math.Abs(t.Result.Servers - ours.Servers));
        Console.WriteLine($"\nthe mean of {all.Count} series, {days} days each");
        Print("fixed for the peak", sized);
        foreach (var (target, result) in tracked.Where(t => t.Target % 5 == 0 || t == asSafe || t == asCheap))
        {
            Print($"reacting, target {target} %", result);
        }

        Print("ahead", ours);
        if (asSafe.Result.OverloadMinutes > ours.OverloadMinutes)
        {
            Console.WriteLine($"No target has as little overload, so servers_reactive is that of the safest, {asSafe.Target} %.");
        }

        Console.WriteLine(
            $"RESULT scale servers_fixed={sized.Servers:0.00} servers_reactive={asSafe.Result.Servers:0.00} "
            + $"servers_ahead={ours.Servers:0.00} overload_min_reactive={asCheap.Result.OverloadMinutes:0.0} "
            + $"overload_min_ahead={ours.OverloadMinutes:0.0} resizes_per_day={ours.ResizesPerDay:0.0}");
        return 0;
    }

    private static async Task<ScaleResult> RunAsync(ScaleSeries series)
    {
        await using var loop = await ScalingLoop.StartAsync(series.Setup);
        var resizes = new Dictionary<string, PlanState>();
        for (var hour = 0; hour < 24 * series.Days; hour++)
        {
            await loop.RunAsync(TimeSpan.FromHours(1));
            foreach (var plan in (await loop.PlansAsync()).Where(plan => plan is { Resize: not null, DecidedBy: not null }))
            {
                resizes[plan.Id] = plan.State;
            }
        }

        if (resizes.Count(resize => resize.Value == PlanState.Failed) is > 0 and var failed)
        {
            Console.WriteLine($"{series.Name}: {failed} resizes failed");
        }

        return ScaleResult.Of(loop.Minutes, resizes.Count);
    }

    private static async Task<int> TimeAnswerAsync()
    {
        static double[] Load(DateTimeOffset at) =>
            [.. Enumerable.Range(0, 1024)
                .Select(s => (10 + (s % 40)) * (1.2 + Math.Sin((at.TimeOfDay.TotalHours + (s % 3)) * Math.PI / 12)))];

        await using var loop = await ScalingLoop.StartAsync(new(new DateTimeOffset(2026, 3, 4, 0, 0, 0, TimeSpan.Zero), 28, 100, Load));
        await loop.ChangeAsync(values => values with { Policies = [] });
        await loop.RunAsync(TimeSpan.FromMinutes(1));
        async Task<double> TimeAsync(CapacityWhatIf? whatIf)
        {
            var began = TimeProvider.System.GetTimestamp();
            Console.WriteLine((await loop.Plane.Get<ICapacityQueries>().ReportAsync(whatIf, default))!.Summary);
            return TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        }

        Console.WriteLine($"RESULT scale answer_s={await TimeAsync(null):0.00} what_if_s={await TimeAsync(new(2, null)):0.00}");
        return 0;
    }

    private static void Print(string name, ScaleResult result) =>
        Console.WriteLine($"{name,-48}{result.Servers,10:0.00}{result.OverloadMinutes,15:0.0}{result.ResizesPerDay,15:0.0}");
}
