using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>A plan that waits or runs.</summary>
/// <param name="IsDeferredByPolicy">A policy has scheduled it for a later time.</param>
internal sealed record OpenPlan(string Id, PlanState State, Plan Plan, bool IsDeferredByPolicy = false)
{
    public PlanBasis Basis { get; init; } = PlanBasis.Forecast;

    /// <summary>Its reason is an overload of the last days.</summary>
    public bool IsPrecaution { get; init; }

    /// <summary>The measured or past peak that its reason states; null if its reason is a prediction.</summary>
    public double? ObservedPeak { get; init; }

    /// <summary>When its reason was last rewritten; null if it never was.</summary>
    public DateTimeOffset? RestatedAt { get; init; }

    /// <summary>The capacities that its figures refer to, by node id. Versions before 0.6.0 stored none.</summary>
    public IReadOnlyList<(string Node, double Millicores)> Capacities { get; init; } = [];

    public bool IsLowPriority => Plan.Kind == RebalancePlanner.Kind;
}

/// <summary>Why the planner runs.</summary>
internal enum PlanOccasion
{
    /// <summary>It is due by itself. Only then may a policy approve the plan.</summary>
    Due,

    Requested,

    /// <summary>A low-priority plan is recomputed on request, unless a hot spot needs a plan.</summary>
    Recompute,
}

/// <summary>Everything that a decision rests on.</summary>
/// <param name="Open">Oldest first.</param>
/// <param name="IsEstimated">The history's split among the slots is estimated.</param>
internal sealed record PlanFacts(
    PlanOccasion Occasion, PlanningInput Input, SettingsSnapshot Settings, IReadOnlyList<OpenPlan> Open,
    IReadOnlyList<Restraint> Restraints, EpisodeLog Episodes, bool IsEstimated = false)
{
    /// <summary>The id of the plan that a person has asked to recompute. It stays only if the new plan has the same moves.</summary>
    public string? Recomputed { get; init; }

    public FleetState Cluster { get; init; } = FleetState.Unknown;

    /// <inheritdoc cref="PolicyFacts.SpentBytes"/>
    public IReadOnlyDictionary<string, long>? SpentBytes { get; init; }
}
