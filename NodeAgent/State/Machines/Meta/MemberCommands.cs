using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>Records the addresses, name, zone and capacity with which a member was restarted.</summary>
internal sealed record UpdateMember(long UnixMs, Member Member) : MetaCommand(UnixMs)
{
    /// <inheritdoc/>
    public override int Level => 6;
}

/// <summary>
/// A new node joins under the name of a dead member. The dead member stays in the list, renamed, until its replicas have moved.
/// </summary>
/// <param name="Dead">The member that the proposer found dead. The command is refused if another one holds the name by now.</param>
internal sealed record ReplaceMember(long UnixMs, NodeId Dead, Member Member) : MetaCommand(UnixMs)
{
    /// <inheritdoc/>
    public override int Level => 6;
}

/// <summary>A replaced member that has not left yet, and the node that takes its replicas. Persisted in the meta snapshot.</summary>
internal sealed record Replacement(NodeId Replaced, NodeId Successor);
