using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Reads and proposes through this node's replica of the meta group, which may come and go.</summary>
internal sealed class MetaAccess(NodeHost host, ClusterKnowledge knowledge) : IMetaAccess
{
    /// <inheritdoc/>
    public NodeId Leader => knowledge.MetaLeader.Node;

    /// <inheritdoc/>
    public async Task<MetaState?> ReadAsync(CancellationToken cancellation)
    {
        if (host.Meta is not { ServingTerm: > 0 and var term } meta)
        {
            return null;
        }

        var read = new TaskCompletionSource<MetaState?>(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Loop.Post(() => meta.Confirm(term, host.Loop.Now, confirmed => read.TrySetResult(confirmed ? meta.Machine.State : null)));
        return await read.Task.WaitAsync(cancellation);
    }

    /// <inheritdoc/>
    public async Task<(MetaAnswer Answer, MetaState State)> ProposeAsync(MetaCommand command, CancellationToken cancellation)
    {
        if (host.Meta is not { } meta)
        {
            return (new MetaAnswer(false, 0, "unavailable", "This node has no replica of the meta group."), MetaState.Empty);
        }

        return (await meta.ProposeAsync(command, cancellation), meta.Machine.State);
    }
}
