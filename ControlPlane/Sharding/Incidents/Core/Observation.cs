using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>The conditions that hold at one moment.</summary>
/// <param name="Now">Model time.</param>
/// <param name="Elapsed">The real time since the previous observation.</param>
internal sealed record Observation(DateTimeOffset Now, TimeSpan Elapsed, IReadOnlyList<Condition> Conditions)
{
    /// <summary>Model seconds per real second.</summary>
    public double ClockFactor { get; init; } = 1;

    public IReadOnlyList<Silence> Silences { get; init; } = [];

    /// <summary>Whether a condition cannot be checked now. Its absence then does not end it.</summary>
    public Func<Condition, bool> IsUnknown { get; init; } = static _ => false;

    /// <summary>The shards that each server holds, by its name.</summary>
    public ILookup<string, ShardId>? Shards { get; init; }

    /// <summary>True if that is unknown, as for a primary that has failed over.</summary>
    public bool ShareShard(string one, string other) =>
        Shards is null || !Shards.Contains(one) || !Shards.Contains(other) || Shards[one].Intersect(Shards[other]).Any();

    /// <summary>The real time since a model time.</summary>
    public TimeSpan Age(DateTimeOffset at) => (Now - at) / ClockFactor;

    public bool IsSilenced(Condition condition) =>
        condition.Rule.Consequence != Consequence.Acknowledgement && Silences.Any(silence => silence.Covers(condition.Subject));
}
