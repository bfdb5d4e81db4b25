namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A shard or node that was predicted to exceed its limit, without a plan or with it.</summary>
/// <param name="Kind">"shard": the values are millicores. "node": they are ratios of its CPU capacity.</param>
/// <param name="Before">Peak without the plan.</param>
/// <param name="After">Peak with the plan; NaN if unknown.</param>
/// <param name="Limit">The sharding threshold or the comfort zone.</param>
internal sealed record PlanHotSpot(string Kind, string Name, double Before, double After, double Limit)
{
    public const string Shard = "shard";
    public const string Node = "node";

    internal bool IsNode => Kind == Node;

    /// <summary>It exceeds its limit with the plan.</summary>
    internal bool Remains => After > Limit;
}
