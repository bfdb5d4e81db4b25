using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>How approved plans are executed.</summary>
internal sealed class RolloutOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Rollout";

    /// <summary>Interval between checks for due moves, in real time.</summary>
    [Range(50, 10_000)]
    public int PollMs { get; set; } = 250;

    /// <summary>Attempts to start a move while the cluster is unreachable or refuses it, before the move fails. A move that waits for other work in the cluster gets 30 times as many.</summary>
    [Range(1, 10_000)]
    public int MaxStartTries { get; set; } = 240;

    /// <summary>
    /// Polls in which the cluster does not report a started move, before the segment's owner decides its outcome.
    /// </summary>
    [Range(1, 10_000)]
    public int MaxMissingTurns { get; set; } = 40;

    /// <summary>Polls to wait for a new leader to take over, before the transfer fails.</summary>
    [Range(1, 10_000)]
    public int MaxTransferTurns { get; set; } = 120;

    /// <summary>Consecutive unexpected errors before a plan fails.</summary>
    [Range(1, 10_000)]
    public int MaxFaultyTurns { get; set; } = 40;

    /// <summary>Concurrent replica changes per plan.</summary>
    [Range(1, 64)]
    public int MaxReplicaChanges { get; set; } = 4;

    /// <summary>Model minutes after its scheduled time at which a plan that could not start expires.</summary>
    [Range(1.0, 10_080)]
    public double ExpireMinutes { get; set; } = 120;

    /// <summary>Concurrent moves from or to one node. The settings can override it.</summary>
    [Range(1, 64)]
    public int MovesPerNode { get; set; } = 4;

    /// <summary>Client p99 latency above which no further move starts; 0 disables the check. The settings can override it.</summary>
    [Range(0.0, 60_000)]
    public double BackOffP99Ms { get; set; }
}
