using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Optional for an <see cref="IFleet"/>: drains and removes members.</summary>
internal interface IMemberControl
{
    /// <summary>Applies the change to a member. Idempotent.</summary>
    Task<FleetAnswer> ChangeMemberAsync(NodeId node, MemberChange change, string by, string reason, CancellationToken cancellation);
}

/// <summary>A change to one member.</summary>
internal enum MemberChange
{
    /// <summary>Moves the member's replicas and leaders to other members, and gives it no new ones.</summary>
    Drain,

    /// <summary>Drains the member and removes the shards that it leads, after a plan has moved their segments.</summary>
    Retire,

    /// <summary>Keeps the member and reverts the replica changes in progress.</summary>
    CancelDrain,

    /// <summary>Removes a member that holds no replica.</summary>
    Leave,
}
