namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>The planner. Durations are model time unless stated otherwise.</summary>
internal sealed record PlanningOptions
{
    /// <summary>Maximum moves per plan, 1..1024.</summary>
    public int MaxMoves { get; init; } = 32;

    /// <summary>Maximum bytes that a plan copies.</summary>
    public long MaxBytes { get; init; } = 64L << 30;

    /// <summary>
    /// Minimum benefit of a plan: the minutes of overload that it ends, or eases by five points. Less counts on a node that stays
    /// saturated.
    /// </summary>
    public double MinGainMinutes { get; init; } = 5;

    /// <summary>Scales the price of every move: with 20, a move has to save twice as much harm as with 10.</summary>
    public double MinReliefPerCopy { get; init; } = 10;

    /// <summary>
    /// A plan aims below a limit by this share of it plus a tenth, 0..0.5. It still starts while the load is within this share.
    /// </summary>
    public double Hysteresis { get; init; } = 0.05;

    /// <summary>Minimum time between two moves of a segment.</summary>
    public double CoolDownMinutes { get; init; } = 30;

    /// <summary>Minimum time before a segment returns to a shard that it left.</summary>
    public double ReturnCoolDownMinutes { get; init; } = 1440;

    /// <summary>Minimum time before leadership returns to a node that it left.</summary>
    public double ReturnTransferMinutes { get; init; } = 120;

    /// <summary>Minimum interval between leader balancing plans, and between plans for a lasting overload, 1..3600.</summary>
    public int LookSeconds { get; init; } = 60;

    /// <summary>How long leader balancing leaves a shard alone after any leader transfer.</summary>
    public double SteeringRestMinutes { get; init; } = 2;

    /// <summary>Scales the price of a transfer by leader balancing, above 0: with 0.016, it has to save twice as much harm.</summary>
    public double MinReliefPerSteering { get; init; } = 0.008;

    /// <summary>Adverse change in a shard's predicted peak that makes a plan stale once it has lost its value, as a ratio of that peak or of the sharding threshold, whichever is higher.</summary>
    public double ForecastTolerance { get; init; } = 0.35;

    /// <summary>Assumed copy rate of a node, also for new replicas, per real second.</summary>
    public double CopyBytesPerSecond { get; init; } = 12_000_000;

    /// <summary>Assumed duration of a move apart from copying, in real seconds.</summary>
    public double SecondsPerMove { get; init; } = 2;

    /// <summary>Assumed CPU cost of copying, at the source's leader and at each replica of the target.</summary>
    public double CopyMillisecondsPerMegabyte { get; init; } = 4;

    /// <summary>Bytes worth copying to keep together two segments that are co-accessed once a second.</summary>
    public double BytesPerCoAccess { get; init; } = 1_000_000;

    /// <summary>Search budget in evaluated moves, 1000..10000000. It is not a time, so every machine finds the same plan.</summary>
    public int MaxEvaluations { get; init; } = 200_000;

    /// <summary>
    /// Has no effect. It is accepted for existing configurations, 0..1000000000.
    /// </summary>
    public int ExactAssignments { get; init; } = 20_000_000;

    /// <summary>Predicted overload in the next two hours weighs more than later overload. If false, all of the horizon weighs as much.</summary>
    public bool SoonFirst { get; init; } = true;

    /// <summary>An automatic plan replaces a waiting one that falls short of its value by more than this share, 0..1.</summary>
    public double ReplaceGain { get; init; } = 0.4;

    /// <summary>The history that a plan for past overloads or for split co-access groups needs, 0..720. 0 disables such plans.</summary>
    public double RebalanceAfterHours { get; init; } = 6;

    /// <summary>Rejected candidate moves that a result lists.</summary>
    public int MaxRefusals { get; init; } = 200;

    /// <summary>All problems of these settings, in words; empty when they are usable.</summary>
    public IReadOnlyList<string> Problems()
    {
        var problems = new List<string>();
        if (MaxMoves is < 1 or > 1024)
        {
            problems.Add($"Planning:MaxMoves is {MaxMoves}; it must be 1..1024.");
        }

        if (MaxBytes < 1)
        {
            problems.Add($"Planning:MaxBytes is {MaxBytes}; it must be at least 1.");
        }

        if (Hysteresis is not (>= 0 and <= 0.5))
        {
            problems.Add($"Planning:Hysteresis is {Hysteresis}; it must be 0..0.5.");
        }

        if (!(MinReliefPerCopy >= 0))
        {
            problems.Add($"Planning:MinReliefPerCopy is {MinReliefPerCopy}; it must not be negative.");
        }

        if (!(MinGainMinutes >= 0) || !(CoolDownMinutes >= 0) || !(ReturnCoolDownMinutes >= 0) || !(ReturnTransferMinutes >= 0))
        {
            problems.Add("Planning:MinGainMinutes, CoolDownMinutes, ReturnCoolDownMinutes and ReturnTransferMinutes must not be negative.");
        }

        if (LookSeconds is < 1 or > 3600)
        {
            problems.Add($"Planning:LookSeconds is {LookSeconds}; it must be 1..3600.");
        }

        if (!(SteeringRestMinutes >= 0) || !(MinReliefPerSteering > 0))
        {
            problems.Add($"Planning:SteeringRestMinutes is {SteeringRestMinutes} and MinReliefPerSteering {MinReliefPerSteering}; the first must not be negative, the second must be above 0.");
        }

        if (MaxEvaluations is < 1000 or > 10_000_000 || ExactAssignments is < 0 or > 1_000_000_000)
        {
            problems.Add($"Planning:MaxEvaluations is {MaxEvaluations} and ExactAssignments {ExactAssignments}; they must be 1000..10000000 and 0..1000000000.");
        }

        if (RebalanceAfterHours is not (>= 0 and <= 720))
        {
            problems.Add($"Planning:RebalanceAfterHours is {RebalanceAfterHours}; it must be 0..720 (0 disables plans for past overloads and split groups).");
        }

        if (ReplaceGain is not (>= 0 and <= 1))
        {
            problems.Add($"Planning:ReplaceGain is {ReplaceGain}; it must be 0..1.");
        }

        if (!(ForecastTolerance > 0) || !(CopyBytesPerSecond > 0) || !(SecondsPerMove >= 0) || !(CopyMillisecondsPerMegabyte >= 0) || !(BytesPerCoAccess >= 0))
        {
            problems.Add("Planning:ForecastTolerance and CopyBytesPerSecond must be above 0, SecondsPerMove, CopyMillisecondsPerMegabyte and BytesPerCoAccess not negative.");
        }

        return problems;
    }
}
