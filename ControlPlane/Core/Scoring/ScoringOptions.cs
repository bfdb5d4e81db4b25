using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>The limits that load scores are compared with.</summary>
internal sealed record ScoringOptions
{
    /// <summary>
    /// The sharding threshold: the highest load score that a shard should reach. Unless it is set, it is 84 % of a node's CPU
    /// capacity divided by its shards, as soon as the cluster is known.
    /// </summary>
    [Range(0, double.MaxValue, MinimumIsExclusive = true)]
    public double ThresholdMillicores { get; init; } = 250;

    /// <summary>The share of its CPU, memory, disk and network capacity that a node should stay below.</summary>
    [Range(0.05, 1)]
    public double ComfortZone { get; init; } = 0.7;

    /// <summary>The quantile of the forecast that is planned for.</summary>
    [Range(0.5, 0.99)]
    public double Quantile { get; init; } = 0.9;

    /// <summary>The planning horizon. Beyond 24 hours, the previous day's forecast repeats with a wider interval.</summary>
    [Range(1.0, 48)]
    public double HorizonHours { get; init; } = 24;

    /// <summary>
    /// Model minutes for which a forecast is current: policies approve the moves that start within this time, and leader balancing ignores
    /// an older forecast. The default rises with a fast clock or a long forecast interval.
    /// </summary>
    [Range(0, double.PositiveInfinity, MinimumIsExclusive = true)]
    public double ForecastMaxAgeMinutes { get; init; } = 15;

    /// <summary>
    /// The largest forecast error, relative to a node's load, that the safety margin allows for; 0 allows for any.
    /// </summary>
    [Range(0, double.PositiveInfinity)]
    public double MostVague { get; init; } = 0.25;

    /// <summary>How long measured load is assumed to last if it exceeds the forecast, or if there is none.</summary>
    [Range(0, double.PositiveInfinity, MinimumIsExclusive = true)]
    public double ReactiveHorizonMinutes { get; init; } = 60;

    /// <summary>A sharding threshold that suits a cluster of such nodes, mcore: a fifth more than a shard's part of its node's comfort zone.</summary>
    public static double SuitableThreshold(double nodeMillicores, int shardsPerNode, double comfortZone) => Math.Round(1.2 * comfortZone * nodeMillicores / shardsPerNode);
}
