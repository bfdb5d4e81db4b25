namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The changed parameters of a replay. Omitted ones keep their current values.</summary>
internal sealed record WhatIfChange
{
    /// <summary>Days of history to replay, 1..28.</summary>
    public int Days { get; init; } = 7;

    /// <summary>Sharding threshold, in millicores, above 0.</summary>
    public double? ThresholdMillicores { get; init; }

    /// <summary>Comfort zone, 0.05..1.</summary>
    public double? ComfortZone { get; init; }

    /// <summary>Forecast quantile to plan for, 0.5..0.99.</summary>
    public double? Quantile { get; init; }

    /// <summary>Planning horizon, 1..48 h.</summary>
    public double? HorizonHours { get; init; }

    /// <summary>Traffic multiplier, 0.1..10.</summary>
    public double Traffic { get; init; } = 1;

    /// <summary>Concurrent migrations, 1..64.</summary>
    public int? MovesAtOnce { get; init; }

    /// <summary>Cluster-wide copy rate limit, in bytes per second, at least 1000.</summary>
    public long? ClusterBytesPerSecond { get; init; }

    /// <summary>Names of the nodes to remove.</summary>
    public IReadOnlyList<string> Without { get; init; } = [];

    /// <summary>Number of nodes to add, 0..64, each with the first node's capacity.</summary>
    public int Added { get; init; }

    /// <summary>Segments that must not move.</summary>
    public IReadOnlyList<int> Pinned { get; init; } = [];

    /// <summary>Also simulate planning with perfect foresight.</summary>
    public bool Foresight { get; init; }

    /// <summary>Also simulate the moves of this plan (id or prefix), applied at the start of the replay.</summary>
    public string? Plan { get; init; }
}

/// <summary>The state of a replay.</summary>
internal enum WhatIfState
{
    /// <summary>Another one runs.</summary>
    Waiting,

    /// <summary>It runs.</summary>
    Running,

    /// <summary>Its columns are there.</summary>
    Done,

    /// <summary>Somebody cancelled it.</summary>
    Cancelled,

    /// <summary>It could not be made; the failure says why.</summary>
    Failed,
}

/// <summary>A what-if replay, with its result once it is done. Only the latest replays are retained, in memory.</summary>
/// <param name="Title">"Without n6, traffic × 1.5".</param>
/// <param name="Progress">0..1.</param>
/// <param name="SecondsLeft">Estimated remaining real seconds; null if unknown.</param>
/// <param name="From">Start of the replayed period; null until the replay has run.</param>
/// <param name="ThresholdMillicores">The sharding threshold used.</param>
/// <param name="ServiceMs">Service time on an idle node in the queueing model, in ms.</param>
/// <param name="TargetMs">The p99 latency target, in ms. A minute above it counts as a violation.</param>
/// <param name="Columns">One result per strategy: no moves, reactive, predictive, and any others requested.</param>
internal sealed record WhatIfRun(
    string Id, string Title, WhatIfState State, double Progress, double? SecondsLeft, string By, DateTimeOffset AskedAt, WhatIfChange Change, DateTimeOffset? From, DateTimeOffset? To,
    double TookSeconds, double ThresholdMillicores, double ComfortZone, double ServiceMs, double TargetMs, IReadOnlyList<WhatIfColumn> Columns, string? Failure);

/// <summary>The result of one strategy.</summary>
/// <param name="Policy">"noMove", "reactive", "plan", "thisPlan" or "foresight".</param>
/// <param name="OutsideComfortMinutes">Node-minutes outside the comfort zone.</param>
/// <param name="ViolationMinutes">Node-minutes with the 99th percentile over the target.</param>
/// <param name="HighestP99Ms">Highest p99 latency of any node, in ms; infinite if a node was saturated.</param>
/// <param name="Highest">Largest CPU demand of a node, ratio of its capacity.</param>
/// <param name="Balance">Median imbalance (max/avg); NaN without load.</param>
/// <param name="Moves">Moves that were made.</param>
/// <param name="Reversed">Moves that directly reversed an earlier one.</param>
/// <param name="Transfers">Leader transfers that were made.</param>
/// <param name="Waiting">Moves that were planned but never started.</param>
/// <param name="CopyingMinutes">Minutes with running migrations.</param>
/// <param name="CopiedUntil">When the last move ended; null without one.</param>
/// <param name="Skill">Forecast skill one hour ahead, at the end of the replay; null without forecasts.</param>
/// <param name="Starts">Start of each time step.</param>
/// <param name="Nodes">Names of the nodes.</param>
/// <param name="Utilisation">Peak utilisation as [node][step]; NaN if not evaluated.</param>
internal sealed record WhatIfColumn(
    string Policy, double OutsideComfortMinutes, double ViolationMinutes, double HighestP99Ms, double Highest, double Balance, int Moves, int Reversed, int Transfers, int Waiting, long Bytes,
    double CopyingMinutes, DateTimeOffset? CopiedUntil, double? Skill, IReadOnlyList<DateTimeOffset> Starts, IReadOnlyList<string> Nodes, IReadOnlyList<float[]> Utilisation)
{
    /// <summary>Utilisation of the busiest node in each step; NaN if no node is evaluated.</summary>
    public IReadOnlyList<double> Busiest => [.. Starts.Select((_, c) => Utilisation.Select(u => (double)u[c]).Where(double.IsFinite).DefaultIfEmpty(double.NaN).Max())];
}

/// <summary>Replays under a change.</summary>
internal interface IWhatIfDesk
{
    /// <summary>Raised when a run has changed its state or moved on. Handlers must not block.</summary>
    event Action? Changed;

    /// <summary>Runs that are kept, the newest first.</summary>
    IReadOnlyList<WhatIfRun> List();

    /// <summary>One run; null where none is kept under this id.</summary>
    WhatIfRun? Find(string id);

    /// <summary>Queues a run. "invalid" names the field; "conflict" where too many wait. Id of the outcome is the run's.</summary>
    Outcome Start(WhatIfChange change, Actor by);

    /// <summary>Cancels a run that waits or runs.</summary>
    Outcome Cancel(string id);
}
