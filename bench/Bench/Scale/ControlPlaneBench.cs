using System.CommandLine;
using System.Globalization;
using static System.FormattableString;

namespace ShardConsole.Bench.Scale;

/// <summary>What a control plane's process costs, with a nearly empty cluster and with a large simulated one.</summary>
internal static class ControlPlaneBench
{
    private const int LoadedKeys = 40;
    private const int IdleSeconds = 15;
    private const int Cycles = 10;

    private static readonly string[] Ranges = ["24h", "7d"];
    private static readonly string[] Metrics = ["reads", "writes", "in", "out", "follower"];
    private static readonly string[] Views = [.. Ranges.SelectMany(range => Metrics.Select(metric => $"range={range}&metric={metric}"))];

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var only = Given.Only("One of the two clusters, or the heatmaps after many moves", "empty", "large", "moves");
        var segments = Given.Whole("--segments", 16384, "Segments of the large cluster", least: 64);
        var days = Given.Whole("--days", 2, "Days of history of the large cluster");
        var clock = Given.Whole("--clock", 1, "Speed of its clock; at 60, one forecast follows the other");
        var seconds = Given.Whole("--seconds", 20, "Seconds that it runs once all segments are trained");
        var moves = Given.Whole("--moves", 10_000, "Recorded moves to compare its heatmaps with; 0 skips that", least: 0);
        var program = ProgramOption();
        var command = new Command("control-plane", "Memory, CPU, heatmaps and forecast state of a control plane.")
        {
            only, segments, days, clock, seconds, moves, program,
        };
        command.SetAction(async (given, _) =>
        {
            var path = given.GetValue(program)!;
            var empty = given.GetValue(only) is null or "empty" ? await EmptyAsync(path) : "";
            var large = given.GetValue(only) is null or "large"
                ? await LargeAsync(path, given.GetValue(segments), given.GetValue(days), given.GetValue(clock), given.GetValue(seconds))
                : "";
            var moved = given.GetValue(only) is null or "moves" && given.GetValue(moves) > 0
                ? MovesComparison.Run(given.GetValue(segments), given.GetValue(moves))
                : "";
            Console.WriteLine($"RESULT control-plane{empty}{large}{moved}");
        });
        return command;
    }

    /// <summary>Lets another build be measured for comparison.</summary>
    public static Option<string> ProgramOption() =>
        Given.Text("--program", Peer.Product("ControlPlane").First(), "The control plane's assembly");

    // Three local nodes, and two days of history of a few keys.
    private static async Task<string> EmptyAsync(string program)
    {
        var (folder, log) = (Path.Combine(Peer.Folder, "empty"), Path.Combine(Peer.Folder, "empty.csv"));
        var (random, start) = (new Random(1), TimeProvider.System.GetUtcNow().AddDays(-2).ToUnixTimeSeconds());
        var lines = Enumerable.Range(0, 2 * 86_400).Select(second => Invariant($"{start + second},key:{random.Next(LoadedKeys)},GET"));
        await File.WriteAllLinesAsync(log, lines.Prepend("timestamp,key,op"));
        Peer.Run("dotnet", [program, "import", log, "--data", folder]);

        using var plane = new MeasuredPlane(program, folder, ["--base-port", "0"]);
        await plane.ServingAsync();
        var firstPage = plane.Age;
        await plane.ForecastAsync();
        var startCpu = plane.Process.CpuSeconds();
        var idle = await CoresAsync(plane, () => Task.Delay(TimeSpan.FromSeconds(IdleSeconds)));
        var before = plane.Process.CpuSeconds();
        for (var i = 0; i < Cycles; i++)
        {
            await plane.RunForecastAsync();
        }

        var cycle = (plane.Process.CpuSeconds() - before) / Cycles;
        var (memory, state) = (plane.Process.Megabytes().Most, plane.State.Length / 1e6);
        Console.WriteLine($"Three local nodes, 1024 segments, load on {LoadedKeys} keys");
        Row("until the first page", firstPage, "s");
        Row("CPU until the first forecast", startCpu, "s");
        Row($"CPU in the next {IdleSeconds} s", idle, "cores");
        Row("CPU of a further forecast", cycle, "s");
        Row("peak memory", memory, "MB");
        Row("forecast state on disk", state, "MB");
        return Invariant($" empty_start_cpu_s={startCpu:0.0} empty_cores={idle:0.00} empty_forecast_cpu_s={cycle:0.00}")
            + Invariant($" empty_peak_mb={memory:0} empty_state_mb={state:0.0}");
    }

    private static async Task<string> LargeAsync(string program, int segments, int days, int clock, int seconds)
    {
        string[] arguments = ["--fleet", "simulated", "--nodes", "100", "--segments", $"{segments}", "--clock", $"{clock}x"];
        Console.WriteLine($"100 simulated nodes, {segments} segments with load, {days} days of history, clock {clock}x");
        using var plane = new MeasuredPlane(program, Path.Combine(Peer.Folder, "large"), arguments, $"SHARDCONSOLE_Simulated__Days={days}");
        await plane.ForecastAsync();
        var first = plane.Age;
        await plane.TrainedAsync();
        var trained = plane.Age;
        var cores = await CoresAsync(plane, () => Task.Delay(TimeSpan.FromSeconds(seconds)));

        // This one pays for compiling the code. The others are each the first request of their view, so nothing of them is cached.
        var compiling = await plane.HeatmapAsync("");
        var (cold, warm) = (new List<double>(), new List<double>());
        foreach (var view in Views)
        {
            cold.Add(await plane.HeatmapAsync(view));
            warm.Add(await plane.HeatmapAsync(view));
        }

        var (memory, peak) = plane.Process.Megabytes();
        Row("first forecast after", first, "s");
        Row("all segments trained after", trained, "s");
        Row($"CPU in the next {seconds} s", cores, "cores");
        Row("the process's first heatmap", compiling, "s");
        Row("heatmap of a new view, median", Median(cold), "s");
        Row("heatmap of a new view, slowest", cold.Max(), "s");
        Row("the same view again, median", Median(warm), "s");
        Row("forecast state on disk", plane.State.Length / 1e6, "MB");
        Row("memory at the end", memory, "MB");
        Row("peak memory", peak, "MB");
        return Invariant($" segments={segments} first_forecast_s={first:0} trained_s={trained:0} cores={cores:0.00}")
            + Invariant($" heatmap_s={Median(cold):0.00} heatmap_again_s={Median(warm):0.00} memory_mb={memory:0} peak_mb={peak:0}");
    }

    private static async Task<double> CoresAsync(MeasuredPlane plane, Func<Task> during)
    {
        var (cpu, age) = (plane.Process.CpuSeconds(), plane.Age);
        await during();
        return (plane.Process.CpuSeconds() - cpu) / (plane.Age - age);
    }

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);

    private static void Row(string what, double value, string unit) =>
        Console.WriteLine($"  {what,-34}{value.ToString(value < 100 ? "0.00" : "0", CultureInfo.InvariantCulture),8} {unit}");
}
