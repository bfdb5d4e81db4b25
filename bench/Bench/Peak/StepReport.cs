namespace ShardConsole.Bench;

/// <summary>Prints each run of <see cref="StepBench"/> as it ends, and the RESULT line. Times are relative to the jump.</summary>
internal sealed class StepReport(PeakSettings settings)
{
    /// <summary>Below the clients' timeout, so a request that timed out is slow.</summary>
    private const double SlowMs = 250;

    private const double SlowQuantile = 0.9;

    /// <summary>The share of its quota from which a primary counts as saturated in a window.</summary>
    private const double Saturated = 0.95;

    private readonly Dictionary<string, (int SlowSeconds, int Plans)> totals = [];

    public void Print(PolicyResult result)
    {
        var slow = result.SlowSeconds(SlowMs, SlowQuantile);
        totals[result.Policy] = (slow, result.Plans.Count);
        string[] lines =
        [
            $"{slow} slow seconds of {settings.Seconds}, {result.Errors.GetValueOrDefault(PooledLoad.TimedOut)} timeouts, "
                + $"{result.Samples.Count} requests in the peak, {result.Writes} acknowledged writes, {result.Lost} lost",
            .. result.Errors.Where(error => error.Key != PooledLoad.TimedOut).Take(5).Select(error => $"{error.Value} errors: {error.Key}"),
            .. result.Notes,
            .. result.Policy == PolicyRun.None ? [] : result.Plans.Select(plan => Describe(plan, result.ModelStart)).Append(Moves(result)),
            Cpu(result),
            LastMinute(result),
            $"p99 of the load generator's own delay: {PolicyResult.Quantile(result.Samples.Select(sample => sample.LateMs), 0.99):0.0} ms",
        ];
        Console.WriteLine($"{result.Policy}\n  {string.Join("\n  ", lines)}\n");
    }

    /// <summary>A policy that was not run has the value "n/a".</summary>
    public void PrintResult(long lost)
    {
        string Slow(string policy) => $"slow_s_{policy}={(totals.TryGetValue(policy, out var total) ? $"{total.SlowSeconds}" : "n/a")}";
        var plans = totals.TryGetValue(PolicyRun.Reactive, out var reactive) ? $"{reactive.Plans}" : "n/a";
        Console.WriteLine(
            $"RESULT peak shape=step engine={settings.Engine} lost={lost} {Slow(PolicyRun.None)} {Slow(PolicyRun.Reactive)} "
            + $"plans_reactive={plans} {Slow(PolicyRun.Ahead)} {Slow(StepRun.Event)} told={settings.Told} skew={(settings.Skew ? 1 : 0)} "
            + Slow(StepRun.WrongTenants));
    }

    private static string Describe(AppliedPlan plan, DateTimeOffset jump)
    {
        string At(DateTimeOffset at) => $"{(at - jump).TotalSeconds:+0;-0} s";
        return $"plan on {plan.Basis}: approved {At(plan.ApprovedAt)}, {(plan.DoneAt is { } done ? $"done {At(done)}" : "not done")}, "
            + $"{plan.MovesDone} of {plan.Moves} moves, {plan.State}\n    {plan.Reason}\n    {plan.Promise}";
    }

    private static string Moves(PolicyResult result)
    {
        var (before, after) = (result.Moves.Count(move => move.At <= 0), result.Moves.Count(move => move.At > 0));
        var inTime = before > 0 && after == 0 && result.Plans.All(plan => plan.DoneAt <= result.ModelStart);
        return $"all moves done before the jump: {(inTime ? "yes" : "no")} ({before} tenants moved before it, {after} after it)";
    }

    private string LastMinute(PolicyResult result)
    {
        var windows = result.Millicores.TakeLast(60 / StepRun.WindowSeconds).ToList();
        var percents = Enumerable.Range(0, PeakSeries.Primaries)
            .Select(primary => $"{100 * windows.Average(used => used[primary]) / settings.QuotaMillicores:0}");
        return $"measured CPU of each primary in the last minute: {string.Join('/', percents)} % of its quota";
    }

    private string Cpu(PolicyResult result)
    {
        var highest = Enumerable.Range(0, PeakSeries.Primaries).Select(primary => $"{result.Millicores.Max(used => used[primary]):0}");
        var saturated = result.Millicores.Count(used => used.Max() >= Saturated * settings.QuotaMillicores);
        return $"highest CPU over {StepRun.WindowSeconds} s in the peak: {string.Join('/', highest)} millicores; saturated: "
            + (saturated > 0 ? $"yes, in {saturated} of {result.Millicores.Count} windows" : "no");
    }
}
