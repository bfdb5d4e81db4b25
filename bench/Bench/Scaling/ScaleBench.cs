using System.CommandLine;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Bench;

/// <summary>What scaling on a forecast saves: real series under the product, a fixed size, and target tracking.</summary>
internal static class ScaleBench
{
    public static Command Create()
    {
        var engine = Given.Text(
                "--engine", "simulated",
                "simulated: real series beside other policies; valkey: a day on real servers; owner: the same on Redis 7, by redis-cli")
            .AcceptOnlyFromAmong("simulated", "valkey", "owner");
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
            : given.GetValue(engine) is not "simulated" and var real
                ? new ScaleDay(Math.Max(1, given.GetValue(days)), given.GetValue(noise), byOwner: real == "owner").RunAsync()
            : ReplayAsync(given.GetValue(data)!, given.GetValue(days) is > 0 and var count ? count : 4, given.GetValue(series)!));
        return command;
    }

    private static async Task<int> ReplayAsync(string data, int days, string part)
    {
        // The second group replays a quarter less, to shorten the run.
        (string Name, string Prefix, List<ScaleSeries> Series)[] groups =
        [
            ("a daily pattern", "", ScaleSeries.Daily(data, days)),
            ("a weekly or a weaker daily pattern", "weaker_", ScaleSeries.Weaker(data, days - (days / 4))),
        ];
        var all = groups.SelectMany(group => group.Series).Where(series => series.Name.Contains(part, StringComparison.Ordinal)).ToList();
        if (all.Count == 0)
        {
            Console.WriteLine($"missing: a series with a daily pattern and {days + 1} days in {data}/manifest.csv (see --data)");
            return 1;
        }

        var ahead = new ScaleResult[all.Count];
        Console.WriteLine($"{"",-48}{"servers",10}{"overload, min",15}{"resizes a day",15}");
        await Parallel.ForAsync(0, all.Count, async (i, _) => Print($"{all[i].Name}, ahead", ahead[i] = await RunAsync(all[i])));

        var figures = new List<string>();
        foreach (var (name, prefix, members) in groups)
        {
            if (members.FindAll(all.Contains) is { Count: > 0 } run)
            {
                Console.WriteLine($"\nthe mean of {run.Count} series with {name}, {run[0].Days} days each");
                var ours = ScaleResult.Mean(run.ConvertAll(series => ahead[all.IndexOf(series)]));
                figures.AddRange(Compare(run, ours).Select(figure => prefix + figure));
            }
        }

        Console.WriteLine($"RESULT scale {string.Join(' ', figures)}");
        return 0;
    }

    /// <returns>The figures of the line RESULT.</returns>
    private static string[] Compare(List<ScaleSeries> group, ScaleResult ours)
    {
        var peers = group.ConvertAll(series => new TargetTracking(series));
        (ScaleResult AsSafe, ScaleResult AsCheap) Sweep(string name, bool looksBack)
        {
            // Looking back adds servers, so it needs higher targets to cost the same.
            var tracked = Enumerable.Range(40, looksBack ? 51 : 36).Select(target =>
                (Target: target, Result: ScaleResult.Mean(peers.ConvertAll(peer => peer.Track(target / 100.0, looksBack))))).ToList();
            var asSafe = tracked.MinBy(t => (Math.Max(t.Result.OverloadMinutes, ours.OverloadMinutes), t.Result.Servers));
            var asCheap = tracked.MinBy(t => Math.Abs(t.Result.Servers - ours.Servers));
            foreach (var (target, result) in tracked.Where(t => t.Target % 5 == 0 || t == asSafe || t == asCheap))
            {
                Print($"{name}, target {target} %", result);
            }

            if (asSafe.Result.OverloadMinutes > ours.OverloadMinutes)
            {
                Console.WriteLine($"No target has as little overload, so its servers are those of the safest, {asSafe.Target} %.");
            }

            return (asSafe.Result, asCheap.Result);
        }

        var sized = ScaleResult.Mean(peers.ConvertAll(peer => peer.Fixed()));
        Print("fixed for the peak", sized);
        var (reacting, lookingBack) = (Sweep("reacting", looksBack: false), Sweep("looking back and reacting", looksBack: true));
        Print("ahead", ours);
        return
        [
            $"servers_fixed={sized.Servers:0.00}", $"servers_reactive={reacting.AsSafe.Servers:0.00}",
            $"servers_lookback={lookingBack.AsSafe.Servers:0.00}", $"servers_ahead={ours.Servers:0.00}",
            $"overload_min_reactive={reacting.AsCheap.OverloadMinutes:0.0}",
            $"overload_min_lookback={lookingBack.AsCheap.OverloadMinutes:0.0}",
            $"overload_min_ahead={ours.OverloadMinutes:0.0}", $"resizes_per_day={ours.ResizesPerDay:0.0}",
        ];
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
