namespace ShardConsole.Shared.Contracts;

/// <summary>
/// The control plane's limits for a move. It has weighed the target's load against the source's, which a node cannot, so the meta leader
/// checks only memory.
/// </summary>
/// <param name="ComfortZone">The comfort zone in the control plane's settings, 0..1.</param>
/// <param name="Memory">The memory utilisation above which the target refuses, 0..1; null for a cache that evicts by design.</param>
public sealed record TargetLimits(double ComfortZone, double? Memory)
{
    /// <summary>The limit of a node that gets none from the control plane or from its flags.</summary>
    public const int DefaultComfortPercent = 70;
}
