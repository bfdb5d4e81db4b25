using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Value;

/// <summary>Where a scenario comes from.</summary>
internal enum ScenarioKind
{
    /// <summary>The load that is served now. It has no weight, and only bounds what a target may take.</summary>
    Served,
    Present,
    Forecast,
    History,
}

/// <summary>One way in which the load on a subject may turn out.</summary>
/// <param name="Weight">The seconds for which it is expected.</param>
/// <param name="Minutes">Its length, as a plan's benefit counts it.</param>
internal readonly record struct Scenario(double Weight, double Minutes)
{
    /// <summary>The load that no move can take away.</summary>
    public double Fixed { get; init; }

    /// <summary>The share of its limit above which the subject is overloaded.</summary>
    public double Trigger { get; init; } = 1;

    /// <summary>An overload in it can start a plan for the subject.</summary>
    public bool IsReason { get; init; }

    /// <summary>It lies after the time that is planned for, and only chooses among the moves that pay before.</summary>
    public bool IsLater { get; init; }
}

/// <summary>The scenarios of one kind. Scenario k has the segments' loads in step k of the field.</summary>
internal sealed record ScenarioSet(ScenarioKind Kind, LoadField Field, Scenario[] Scenarios);
