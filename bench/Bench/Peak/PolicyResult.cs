namespace ShardConsole.Bench;

/// <summary>What one replay measured. Times are real seconds from its start.</summary>
/// <param name="Millicores">The CPU use of each primary per window: a model hour of the ramp, or a few seconds of the step.</param>
/// <param name="Writes">Acknowledged writes, including warm-up and lead-in.</param>
internal sealed record PolicyResult(
    string Policy, IReadOnlyList<Sample> Samples, IReadOnlyList<Relocation> Moves, IReadOnlyList<double[]> Millicores,
    IReadOnlyDictionary<string, int> Errors, long Writes, long Lost)
{
    /// <summary>The mechanism that limited the CPU.</summary>
    public required string Quota { get; init; }

    public required IReadOnlyList<AppliedPlan> Plans { get; init; }

    /// <summary>The control plane's model time at the start of the replay.</summary>
    public required DateTimeOffset ModelStart { get; init; }

    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>A quantile of the latency in milliseconds, by nearest rank; NaN without samples.</summary>
    public static double Quantile(IEnumerable<Sample> samples, double quantile) =>
        Quantile(samples.Select(sample => sample.LatencyMs), quantile);

    public static double Quantile(IEnumerable<double> values, double quantile)
    {
        var sorted = values.ToArray();
        Array.Sort(sorted);
        return sorted.Length == 0 ? double.NaN : sorted[(int)Math.Ceiling(sorted.Length * quantile) - 1];
    }

    /// <summary>The seconds whose requests have a latency quantile over the limit.</summary>
    public int SlowSeconds(double limitMs, double quantile = 0.99) =>
        Samples.GroupBy(sample => (int)sample.Due).Count(second => Quantile(second, quantile) > limitMs);

    /// <summary>The highest load offered to any primary in the replay, given only the moves up to a time; 1 is its capacity.</summary>
    public double HighestLoad(PeakSeries series, double movesUntil)
    {
        var primaryOf = Enumerable.Range(0, Tenants.Count).Select(Tenants.HomeOf).ToArray();
        foreach (var move in Moves.Where(move => move.At <= movesUntil))
        {
            primaryOf[move.Tenant] = move.Primary;
        }

        return Enumerable.Range(0, Tenants.Count).GroupBy(tenant => primaryOf[tenant], Tenants.HomeOf)
            .Max(homes => Enumerable.Range(0, series.Steps).Max(step => homes.Sum(home => series.Replay[home][step]))) / Tenants.PerPrimary;
    }
}
