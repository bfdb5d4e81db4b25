using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

internal enum ProgressState
{
    Done,

    /// <summary>The same call is to be repeated.</summary>
    Waiting,

    /// <summary>Nothing listens at the server's address. The same call is to be repeated.</summary>
    Silent,

    /// <summary>Repeating the call will not help.</summary>
    Refused,
}

/// <summary>How far a change of the membership has come.</summary>
/// <param name="Reason">What it waits for, or why it is refused.</param>
internal sealed record Progress(ProgressState State, string Reason = "")
{
    public static readonly Progress Done = new(ProgressState.Done);

    /// <summary>The identity of an inspected server that is new and empty. If it is refused all the same, it may be stopped.</summary>
    public NodeId Node { get; init; }

    public static Progress Waiting(string reason) => new(ProgressState.Waiting, reason);

    public static Progress Refused(string reason) => new(ProgressState.Refused, reason);
}

/// <summary>A server that has passed its inspection.</summary>
/// <param name="Address">"host:port"; null while the provisioner knows none.</param>
internal sealed record Newcomer(NodeId Node, string? Address);

/// <summary>
/// Joins servers to the cluster and removes them. Each call reads what the servers report, sends what is still missing, and returns, so
/// it can be repeated after a crash at any point. One caller at a time.
/// </summary>
internal interface IMembership
{
    /// <summary>What an inspection will not be able to compare, and the remedy; null if it can compare everything.</summary>
    string? InspectionCaveat => null;

    /// <summary>Whether a provisioned server is new, empty and like the members. Changes nothing.</summary>
    /// <param name="members">The members from before it was requested.</param>
    Task<Progress> InspectAsync(string name, string address, IReadOnlyList<NodeId> members, CancellationToken cancellation);

    /// <summary>Done once each group is an empty shard with all its replicas.</summary>
    /// <param name="shards">Each a primary, then its replicas.</param>
    Task<Progress> JoinAsync(IReadOnlyList<IReadOnlyList<Newcomer>> shards, CancellationToken cancellation);

    /// <summary>Done once the servers can give up their last segment without disturbing the others.</summary>
    Task<Progress> PrepareDrainAsync(IReadOnlyList<NodeId> servers, CancellationToken cancellation) => Task.FromResult(Progress.Done);

    /// <summary>Done once the cluster has forgotten the servers. Refused if one holds data that the cluster needs.</summary>
    /// <param name="copies">The servers that each remaining shard has to keep.</param>
    Task<Progress> RemoveAsync(IReadOnlyList<Newcomer> servers, IReadOnlyDictionary<ShardId, int> copies, CancellationToken cancellation);

    /// <summary>Ends the joins and removals in progress. Servers that are still members show in the fleet's state again.</summary>
    Task SettleAsync(CancellationToken cancellation) => Task.CompletedTask;
}
