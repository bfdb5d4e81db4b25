namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>The limits that load scores are compared with.</summary>
internal sealed record ScoringOptions
{
    /// <summary>
    /// The sharding threshold: the highest load score that a shard should reach. Unless it is set, it is 84 % of a node's CPU
    /// capacity divided by its shards, as soon as the cluster is known.
    /// </summary>
    public double ThresholdMillicores { get; init; } = 250;

    /// <summary>The share of its CPU, memory, disk and network capacity that a node should stay below, 0.05..1.</summary>
    public double ComfortZone { get; init; } = 0.7;

    /// <summary>The quantile of the forecast that is planned for, 0.5..0.99.</summary>
    public double Quantile { get; init; } = 0.9;

    /// <summary>The planning horizon, 1..48. Beyond 24 hours, the previous day's forecast repeats with a wider interval.</summary>
    public double HorizonHours { get; init; } = 24;

    /// <summary>
    /// Model minutes for which a forecast is current: policies approve the moves that start within this time, and leader balancing ignores
    /// an older forecast. The default rises with a fast clock or a long forecast interval.
    /// </summary>
    public double ForecastMaxAgeMinutes { get; init; } = 15;

    /// <summary>
    /// The largest forecast error, relative to a node's load, that the safety margin allows for; 0 allows for any.
    /// </summary>
    public double MostVague { get; init; } = 0.25;

    /// <summary>How long measured load is assumed to last if it exceeds the forecast, or if there is none.</summary>
    public double ReactiveHorizonMinutes { get; init; } = 60;

    /// <summary>A sharding threshold that suits a cluster of such nodes, mcore: a fifth more than a shard's part of its node's comfort zone.</summary>
    public static double SuitableThreshold(double nodeMillicores, int shardsPerNode, double comfortZone) => Math.Round(1.2 * comfortZone * nodeMillicores / shardsPerNode);

    /// <summary>All problems of these settings, in words; empty when they are usable.</summary>
    public IReadOnlyList<string> Problems()
    {
        var problems = new List<string>();
        if (!(ThresholdMillicores > 0) || double.IsInfinity(ThresholdMillicores))
        {
            problems.Add($"Scoring:ThresholdMillicores is {ThresholdMillicores}; it must be above 0.");
        }

        if (ComfortZone is not (>= 0.05 and <= 1))
        {
            problems.Add($"Scoring:ComfortZone is {ComfortZone}; it must be 0.05..1 (0.7 is 70 %).");
        }

        if (Quantile is not (>= 0.5 and <= 0.99))
        {
            problems.Add($"Scoring:Quantile is {Quantile}; it must be 0.5..0.99 (0.9 plans for the 90th percentile).");
        }

        if (HorizonHours is not (>= 1 and <= 48))
        {
            problems.Add($"Scoring:HorizonHours is {HorizonHours}; it must be 1..48 h.");
        }

        if (!(MostVague >= 0))
        {
            problems.Add($"Scoring:MostVague is {MostVague}; it must not be negative.");
        }

        if (!(ForecastMaxAgeMinutes > 0))
        {
            problems.Add($"Scoring:ForecastMaxAgeMinutes is {ForecastMaxAgeMinutes}; it must be above 0.");
        }

        if (!(ReactiveHorizonMinutes > 0))
        {
            problems.Add($"Scoring:ReactiveHorizonMinutes is {ReactiveHorizonMinutes}; it must be above 0.");
        }

        return problems;
    }
}
