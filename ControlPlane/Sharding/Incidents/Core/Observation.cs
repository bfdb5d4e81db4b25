using ShardConsole.ControlPlane.Contracts.Incidents;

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

    /// <summary>The real time since a model time.</summary>
    public TimeSpan Age(DateTimeOffset at) => (Now - at) / ClockFactor;

    public bool IsSilenced(Condition condition) =>
        condition.Rule.Consequence != Consequence.Acknowledgement && Silences.Any(silence => silence.Covers(condition.Subject));
}
