using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>The meta group as this node can reach it without a message. Thread-safe. Tasks never complete on the raft loop.</summary>
internal interface IMetaAccess
{
    /// <summary>The leader as far as this node knows; the absent node if it knows none.</summary>
    NodeId Leader { get; }

    /// <summary>A state with everything that was committed before the call; null unless this node leads with a quorum.</summary>
    Task<MetaState?> ReadAsync(CancellationToken cancellation);

    /// <summary>The answer, and the state at or after the entry. The error "unknown" is the only one that may have been applied.</summary>
    Task<(MetaAnswer Answer, MetaState State)> ProposeAsync(MetaCommand command, CancellationToken cancellation);
}
