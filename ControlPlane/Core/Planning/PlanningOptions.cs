using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>The planner. Durations are model time unless stated otherwise.</summary>
internal sealed record PlanningOptions
{
    /// <summary>Maximum moves of a plan for an overload.</summary>
    [Range(1, 1024)]
    public int MaxMoves { get; init; } = 32;

    /// <summary>Maximum bytes that a plan copies.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxBytes { get; init; } = 64L << 30;

    /// <summary>
    /// Minimum benefit of a plan: the minutes of overload that it ends, or eases by five points. Less counts on a node that stays
    /// saturated.
    /// </summary>
    [Range(0, double.PositiveInfinity)]
    public double MinGainMinutes { get; init; } = 5;

    /// <summary>Scales the price of every move: with 20, a move has to save twice as much harm as with 10.</summary>
    [Range(0, double.PositiveInfinity)]
    public double MinReliefPerCopy { get; init; } = 10;

    /// <summary>
    /// A plan aims below a limit by this share of it plus a tenth. It still starts while the load is within this share.
    /// </summary>
    [Range(0, 0.5)]
    public double Hysteresis { get; init; } = 0.05;

    /// <summary>Minimum time between two moves of a segment.</summary>
    [Range(0, double.PositiveInfinity)]
    public double CoolDownMinutes { get; init; } = 30;

    /// <summary>Minimum time before a segment returns to a shard that it left.</summary>
    [Range(0, double.PositiveInfinity)]
    public double ReturnCoolDownMinutes { get; init; } = 1440;

    /// <summary>Minimum time before leadership returns to a node that it left.</summary>
    [Range(0, double.PositiveInfinity)]
    public double ReturnTransferMinutes { get; init; } = 120;

    /// <summary>Minimum interval between leader balancing plans, and between plans for a lasting overload.</summary>
    [Range(1, 3600)]
    public int LookSeconds { get; init; } = 60;

    /// <summary>How long leader balancing leaves a shard alone after any leader transfer.</summary>
    [Range(0, double.PositiveInfinity)]
    public double SteeringRestMinutes { get; init; } = 2;

    /// <summary>Scales the price of a transfer by leader balancing, above 0: with 0.016, it has to save twice as much harm.</summary>
    [Range(0, double.PositiveInfinity, MinimumIsExclusive = true)]
    public double MinReliefPerSteering { get; init; } = 0.008;

    /// <summary>Adverse change in a shard's predicted peak that makes a plan stale once it has lost its value, as a ratio of that peak or of the sharding threshold, whichever is higher.</summary>
    [Range(0, double.PositiveInfinity, MinimumIsExclusive = true)]
    public double ForecastTolerance { get; init; } = 0.35;

    /// <summary>Assumed copy rate of a node, also for new replicas, per real second.</summary>
    [Range(0, double.PositiveInfinity, MinimumIsExclusive = true)]
    public double CopyBytesPerSecond { get; init; } = 12_000_000;

    /// <summary>Assumed duration of a move apart from copying, in real seconds.</summary>
    [Range(0, double.PositiveInfinity)]
    public double SecondsPerMove { get; init; } = 2;

    /// <summary>Assumed CPU cost of copying, at the source's leader and at each replica of the target.</summary>
    [Range(0, double.PositiveInfinity)]
    public double CopyMillisecondsPerMegabyte { get; init; } = 4;

    /// <summary>Bytes worth copying to keep together two segments that are co-accessed once a second.</summary>
    [Range(0, double.PositiveInfinity)]
    public double BytesPerCoAccess { get; init; } = 1_000_000;

    /// <summary>Search budget in evaluated moves. It is not a time, so every machine finds the same plan.</summary>
    [Range(1000, 10_000_000)]
    public int MaxEvaluations { get; init; } = 200_000;

    /// <summary>Predicted overload in the next two hours weighs more than later overload. If false, all of the horizon weighs as much.</summary>
    public bool SoonFirst { get; init; } = true;

    /// <summary>An automatic plan replaces a waiting one that falls short of its value by more than this share.</summary>
    [Range(0.0, 1)]
    public double ReplaceGain { get; init; } = 0.4;

    /// <summary>The history that a plan for past overloads or for split co-access groups needs. 0 disables such plans.</summary>
    [Range(0.0, 720)]
    public double RebalanceAfterHours { get; init; } = 6;

    /// <summary>Rejected candidate moves that a result lists.</summary>
    public int MaxRefusals { get; init; } = 200;
}
