namespace ShardConsole.Bench;

/// <summary>Prints the tables and the RESULT line of <see cref="PeakBench"/>.</summary>
internal sealed class PeakReport(PeakSettings settings, PeakSeries series, IReadOnlyList<PolicyResult> results)
{
    private const double SlowFactor = 5;

    private readonly HashSet<int> quietSteps = series.QuietSteps();

    private double PeakAt => (double)series.PeakStart * PeakSeries.StepSeconds / settings.Clock;

    /// <summary>One limit for all, from the run without moves: a policy must not gain by disturbing the quiet hours.</summary>
    private double SlowMs => SlowFactor * QuietP99(results[0]);

    public void PrintTables(double capacity)
    {
        Console.WriteLine($"Engine {settings.Engine}, clock {settings.Clock}x.");
        Console.WriteLine($"A primary's capacity is {settings.QuotaMillicores} millicores, or {capacity:0} requests/s.");
        Console.WriteLine($"CPU quota by {string.Join(" and ", results.Select(result => result.Quota).Distinct())}");
        Console.WriteLine($"The peak exceeds that capacity from {ModelTime(PeakAt)}. A slow second has a p99 over {SlowMs:0.0} ms.");
        if (results[0] is { Policy: PolicyRun.None } none && none.Millicores.Max(hour => hour[0]) < 0.97 * settings.QuotaMillicores)
        {
            Console.WriteLine("Warning: the peak did not saturate the first primary. Other work may have disturbed the calibration.");
        }

        PrintHours();
        PrintTotals();
        foreach (var result in results)
        {
            PrintActions(result);
        }
    }

    /// <summary>A policy that was not run has the value "n/a".</summary>
    public void PrintResult(double? pollPercent)
    {
        string Of(string policy, Func<PolicyResult, string> value) =>
            results.FirstOrDefault(result => result.Policy == policy) is { } found ? value(found) : "n/a";
        var p99 = PolicyRun.Policies
            .Select(policy => $"p99_{policy}_ms={Of(policy, r => $"{PolicyResult.Quantile(r.Samples, 0.99):0.0}")}");
        var slow = new[] { PolicyRun.Reactive, PolicyRun.Ahead }
            .Select(policy => $"slow_s_{policy}={Of(policy, r => $"{r.SlowSeconds(SlowMs)}")}");
        Console.WriteLine(
            $"RESULT peak engine={settings.Engine} lost={results.Sum(r => r.Lost)} errors={results.Sum(r => r.Errors.Values.Sum())} "
            + $"{string.Join(' ', p99.Concat(slow))} poll_cpu_percent={(pollPercent is { } percent ? $"{percent:0.00}" : "n/a")}");
    }

    private void PrintHours()
    {
        Console.WriteLine($"\n{"",-20}{string.Concat(results.Select(result => $"{result.Policy,24}"))}");
        Console.WriteLine($"{"hour",-6}{"offered, %",14}{string.Concat(results.Select(_ => $"{"millicores",15}{"p99 ms",9}"))}");
        var hours = results.Select(result => result.Samples.ToLookup(sample => (int)(sample.Due * settings.Clock / 3600))).ToList();
        for (var hour = 0; hour < settings.Hours; hour++)
        {
            var offered = series.Replay.Select(loads => 100 * loads.Chunk(3600 / PeakSeries.StepSeconds).ElementAt(hour).Average());
            var cells = results
                .Select((r, i) => $"{Triple(r.Millicores[hour]),15}{PolicyResult.Quantile(hours[i][hour], 0.99),9:0.0}");
            Console.WriteLine($"{hour:00}:00 {Triple(offered),14}{string.Concat(cells)}");
        }
    }

    private void PrintTotals()
    {
        Console.WriteLine($"\n{"",-44}{string.Concat(results.Select(result => $"{result.Policy,12}"))}");
        void Row(string name, Func<PolicyResult, double> value) =>
            Console.WriteLine($"{name,-44}{string.Concat(results.Select(result => $"{value(result),12:0.##}"))}");
        Row("requests", r => r.Samples.Count);
        Row("errors", r => r.Errors.Values.Sum());
        Row("acknowledged writes", r => r.Writes);
        Row("lost", r => r.Lost);
        Row("p50, ms", r => PolicyResult.Quantile(r.Samples, 0.5));
        Row("p99, ms", r => PolicyResult.Quantile(r.Samples, 0.99));
        Row("p99 of the quiet hours, ms", QuietP99);
        Row("p99 of the load generator's own delay, ms", r => PolicyResult.Quantile(r.Samples.Select(sample => sample.LateMs), 0.99));
        Row("longest, ms", r => PolicyResult.Quantile(r.Samples, 1));
        Row("slow seconds", r => r.SlowSeconds(SlowMs));
        Row("tenants moved before the peak", r => r.Moves.Count(move => move.At <= PeakAt));
        Row("tenants moved later", r => r.Moves.Count(move => move.At > PeakAt));
        Row("highest load after the moves before the peak", r => r.HighestLoad(series, PeakAt));
        Console.WriteLine();
    }

    private void PrintActions(PolicyResult result)
    {
        double Seconds(DateTimeOffset model) => (model - result.ModelStart).TotalSeconds / settings.Clock;
        var plans = result.Plans.Select(plan =>
            $"plan on {plan.Basis}, {plan.MovesDone} of {plan.Moves} moves made, approved {ModelTime(Seconds(plan.ApprovedAt))}, "
            + $"{(plan.DoneAt is { } done ? $"done {ModelTime(Seconds(done))}" : plan.State)}");
        foreach (var line in result.Notes.Concat(plans).Concat(result.Errors.Take(5).Select(error => $"{error.Value} errors: {error.Key}")))
        {
            Console.WriteLine($"{result.Policy}: {line}");
        }

        if (result.Policy is PolicyRun.Reactive or PolicyRun.Ahead)
        {
            // A first small plan that ends early proves nothing: the completed plans must be enough for the whole peak.
            var enough = result.Plans.Select(plan => plan.DoneAt).OfType<DateTimeOffset>().Select(Seconds).Order()
                .FirstOrDefault(done => result.HighestLoad(series, done) <= 1, double.NaN);
            var inTime = enough <= PeakAt && result.HighestLoad(series, PeakAt) <= 1;
            var when = double.IsNaN(enough) ? "no completed plan was enough" : $"done {ModelTime(enough)}, peak from {ModelTime(PeakAt)}";
            Console.WriteLine($"{result.Policy}: plan done before the peak: {(inTime ? "yes" : "no")} ({when})");
        }
    }

    private double QuietP99(PolicyResult result) => PolicyResult.Quantile(
        result.Samples.Where(sample => quietSteps.Contains((int)(sample.Due * settings.Clock / PeakSeries.StepSeconds))), 0.99);

    private string ModelTime(double seconds) => $"{TimeSpan.FromSeconds(seconds * settings.Clock):hh\\:mm}";

    private static string Triple(IEnumerable<double> values) => string.Join('/', values.Select(value => $"{value:0}"));
}
