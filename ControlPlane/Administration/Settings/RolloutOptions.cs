namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>How approved plans are executed.</summary>
internal sealed class RolloutOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Rollout";

    /// <summary>Interval between checks for due moves, in real time, 50..10000.</summary>
    public int PollMs { get; set; } = 250;

    /// <summary>Attempts to start a move while the cluster is unreachable or refuses it, before the move fails, 1..10000. A move that waits for other work in the cluster gets 30 times as many.</summary>
    public int MaxStartTries { get; set; } = 240;

    /// <summary>
    /// Polls in which the cluster does not report a started move, before the segment's owner decides its outcome, 1..10000.
    /// </summary>
    public int MaxMissingTurns { get; set; } = 40;

    /// <summary>Polls to wait for a new leader to take over, before the transfer fails, 1..10000.</summary>
    public int MaxTransferTurns { get; set; } = 120;

    /// <summary>Consecutive unexpected errors before a plan fails, 1..10000.</summary>
    public int MaxFaultyTurns { get; set; } = 40;

    /// <summary>Concurrent replica changes per plan, 1..64.</summary>
    public int MaxReplicaChanges { get; set; } = 4;

    /// <summary>Model minutes after its scheduled time at which a plan that could not start expires, 1..10080.</summary>
    public double ExpireMinutes { get; set; } = 120;

    /// <summary>Concurrent moves from or to one node, 1..64. The settings can override it.</summary>
    public int MovesPerNode { get; set; } = 4;

    /// <summary>Client p99 latency above which no further move starts; 0 disables the check. The settings can override it.</summary>
    public double BackOffP99Ms { get; set; }

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (PollMs is < 50 or > 10_000)
        {
            yield return $"Rollout:PollMs {PollMs} is outside 50..10000.";
        }

        if (MaxStartTries is < 1 or > 10_000)
        {
            yield return $"Rollout:MaxStartTries {MaxStartTries} is outside 1..10000.";
        }

        if (MaxMissingTurns is < 1 or > 10_000)
        {
            yield return $"Rollout:MaxMissingTurns {MaxMissingTurns} is outside 1..10000.";
        }

        if (MaxTransferTurns is < 1 or > 10_000)
        {
            yield return $"Rollout:MaxTransferTurns {MaxTransferTurns} is outside 1..10000.";
        }

        if (MaxFaultyTurns is < 1 or > 10_000)
        {
            yield return $"Rollout:MaxFaultyTurns {MaxFaultyTurns} is outside 1..10000.";
        }

        if (MaxReplicaChanges is < 1 or > 64)
        {
            yield return $"Rollout:MaxReplicaChanges {MaxReplicaChanges} is outside 1..64.";
        }

        if (MovesPerNode is < 1 or > 64)
        {
            yield return $"Rollout:MovesPerNode {MovesPerNode} is outside 1..64.";
        }

        if (BackOffP99Ms is not (>= 0 and <= 60_000))
        {
            yield return $"Rollout:BackOffP99Ms {BackOffP99Ms} is outside 0..60000.";
        }

        if (ExpireMinutes is not (>= 1 and <= 10_080))
        {
            yield return $"Rollout:ExpireMinutes {ExpireMinutes} is outside 1..10080.";
        }
    }
}
