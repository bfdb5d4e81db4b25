using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Shows the checks that guard slot migrations, and lets an operator override the one for redundancy.</summary>
internal interface IMoveGuard
{
    /// <summary>Null if the cluster has no such checks.</summary>
    IReadOnlyList<MigrationCheck>? Checks();

    Task<Outcome> AcceptFewerCopiesAsync(string plan, string by, string reason, CancellationToken cancellation);
}

/// <summary>A plan would move slots to a primary with fewer replicas, or without an AOF.</summary>
/// <param name="Accepted">An operator has given the override.</param>
internal sealed record FewerCopies(string Reason, bool Accepted);

/// <summary>What a plan makes a full cache evict.</summary>
/// <param name="AtMostBytes">The bound that --allow-eviction sets for this plan and server.</param>
/// <param name="MovedBytes">The estimated size of the slots that move there. It evicts about as much as it lacks room for.</param>
/// <param name="EvictedKeys">The keys that it has evicted during the plan's moves, for them or for its clients' writes.</param>
internal sealed record PlanEviction(NodeId Node, string Name, long AtMostBytes, long MovedBytes, long EvictedKeys);
