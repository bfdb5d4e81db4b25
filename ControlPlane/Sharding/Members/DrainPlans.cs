using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Members;

/// <summary>The state of the plan that moves the segments off a draining node.</summary>
internal abstract record DrainPlan
{
    internal sealed record Stored(string Id, PlanState State, int Moves) : DrainPlan;

    /// <summary>The planner has run, and could move nothing.</summary>
    internal sealed record Refused(string Reason) : DrainPlan;

    /// <summary>A resize is running, which plans its own drains and holds back all others.</summary>
    internal sealed record Resizing : DrainPlan;
}

/// <summary>Passes the state of each drain's plan from the job that proposes it to the member list. Safe for concurrent use.</summary>
internal sealed class DrainPlans
{
    /// <summary>Replaced as a whole. A node is missing until its drain has been planned.</summary>
    public IReadOnlyDictionary<NodeId, DrainPlan> ByNode { get; set; } = new Dictionary<NodeId, DrainPlan>();
}
