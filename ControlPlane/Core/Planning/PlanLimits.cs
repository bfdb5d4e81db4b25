namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// The levels at which the planner acts. A limit is a shard's sharding threshold or a node's comfort zone; utilisation is a share of a
/// node's capacity.
/// </summary>
internal static class PlanLimits
{
    /// <summary>Five points: the least difference in load that counts. A plan has to lower a peak by this much.</summary>
    public const double Margin = 0.05;

    /// <summary>The utilisation from which an overload is severe.</summary>
    public const double Severe = 0.85;

    /// <summary>The utilisation from which a node is full. No move takes a target above it.</summary>
    public const double Full = 0.9;

    /// <summary>The multiple of its limit that a likely load has to exceed to be a hot spot, unless it lasts.</summary>
    public const double Hot = 1.03;

    /// <summary>The distance from a limit or a promise beyond which a load is clearly different.</summary>
    public const double Far = 3 * Margin;

    /// <summary>The default sharding threshold as a share of the CPU that a node has for one shard.</summary>
    public const double ThresholdShare = 0.84;

    /// <summary>The share of its limit that a plan for overload aims at, so that noise brings no second plan.</summary>
    public static double Aim(PlanningOptions options) => 1 - options.Hysteresis - (2 * Margin);
}
