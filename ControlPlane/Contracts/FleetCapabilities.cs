namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What the cluster can measure and how it moves data.</summary>
/// <remarks>Pages check this, never the kind of the fleet.</remarks>
/// <param name="ServesClients">The nodes are real: they hold data and accept client connections.</param>
/// <param name="SamplesRequests">Load reports carry sampled requests, from which hot keys and access patterns are found.</param>
internal sealed record FleetCapabilities(bool ServesClients, bool SamplesRequests)
{
    public static readonly FleetCapabilities All = new(ServesClients: true, SamplesRequests: true);

    /// <summary>Reads, writes and latency are measured per segment. Otherwise they are unknown, not zero.</summary>
    public bool CountsCommands { get; init; } = true;

    /// <summary>
    /// A migration is verified, can be paused at any time and keeps the source's copy for a rollback. Otherwise its phases are
    /// Preparing (checks), Shadowing (copy), CuttingOver and Cleaning (confirmation), and it can be paused only while it is queued.
    /// </summary>
    public bool RetainsCopies { get; init; } = true;

    /// <summary>
    /// Every node is the primary or a replica of one shard, and the cluster's own tools add, remove and promote nodes.
    /// There is no meta group, placement ring, gossip view, disk figure or consistency check.
    /// </summary>
    public bool HasPrimaries { get; init; }
}
