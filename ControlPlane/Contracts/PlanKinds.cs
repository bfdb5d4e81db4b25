using ShardConsole.ControlPlane.Core.Planning.Balancing;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Values of a plan's kind. Persisted with the plan: never rename one.</summary>
internal static class PlanKinds
{
    /// <summary>The plan fills or empties a member.</summary>
    public const string Membership = "membership";

    /// <summary>The plan adds or removes servers.</summary>
    public const string Resize = "resize";

    /// <summary>An operator chose the segments and their target.</summary>
    public const string Manual = "manual";

    /// <summary>An operator asked to even out CPU or memory.</summary>
    public const string Balance = BalancePlanner.Kind;

    /// <summary>Purpose of a membership plan that reverts another plan.</summary>
    public const string Revert = "revert";

    /// <summary>Purpose of a membership plan that brings segments into one shard.</summary>
    public const string CoLocate = "co-locate";
}
