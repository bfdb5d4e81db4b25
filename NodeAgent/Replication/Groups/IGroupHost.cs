using ShardConsole.NodeAgent.Raft;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>The Raft groups that this node hosts, as the drivers see them. Use it on the raft loop's thread.</summary>
internal interface IGroupHost
{
    /// <summary>The thread that owns the groups.</summary>
    RaftLoop Loop { get; }

    /// <summary>The thread that persists the groups' batches.</summary>
    StoreWriter Writer { get; }

    /// <summary>Null until the cluster is bootstrapped.</summary>
    Genesis? Genesis { get; }

    /// <summary>This node's replica of the meta group, if it has one.</summary>
    MetaReplica? Meta { get; }

    /// <summary>This node's shard replicas.</summary>
    IReadOnlyList<ShardReplica> Shards { get; }

    /// <summary>Groups that stay closed because their local copy is damaged, each with the reason. Safe on any thread.</summary>
    IReadOnlyDictionary<GroupId, string> DamagedGroups { get; }

    /// <summary>The replica change that last opened the group here: 0 for the bootstrap, null if the group is not hosted.</summary>
    ulong? OpenedBy(GroupId group);

    /// <summary>Opens an empty replica of an existing group, and calls <paramref name="done"/> once that is durable.</summary>
    void OpenGroup(GroupId group, ulong change, ulong votesFrom, HardState known, Action done);

    /// <summary>Opens the first replica of a new shard. <paramref name="birth"/> is the meta log index that created it.</summary>
    void BearGroup(GroupId group, ulong birth, Action done);

    /// <summary>Closes a group that this node has left and deletes its copy. False: retry later.</summary>
    bool TryCloseGroup(GroupId group);
}
