using ShardConsole.NodeAgent.Coordination.Replicas;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Keeps the replicas of an old copy of a data folder out of Raft. Runs on the Raft loop's thread, or before it starts.</summary>
internal sealed partial class OldFolderGuard(LifeMark life, ClusterKnowledge knowledge, RaftLoop loop, ILogger log)
{
    private volatile bool admitsMessages;

    /// <summary>False until the folder's age is known and acted on. Raft's messages are dropped until then. From any thread.</summary>
    public bool AdmitsMessages => admitsMessages;

    /// <summary>Returns the folder's age at the start. If it is old, check each replica with <see cref="WhyOutdated"/>.</summary>
    public FolderAge Start()
    {
        var age = life.Age;
        admitsMessages = age != FolderAge.Unconfirmed;
        return age;
    }

    /// <summary>Acts on an age that was confirmed after the start.</summary>
    /// <param name="quarantine">Closes an outdated replica, with the reason.</param>
    public void Tick(Genesis? genesis, bool hasDamagedReplicas, Action<GroupReplica, string> quarantine)
    {
        var age = life.Age;
        if (!admitsMessages && age != FolderAge.Unconfirmed)
        {
            admitsMessages = age == FolderAge.Current || TryQuarantineOutdated(genesis, quarantine);
        }
        else if (admitsMessages && age == FolderAge.Old && !hasDamagedReplicas)
        {
            // Every outdated replica has been deleted, so the folder no longer misstates anything.
            life.MarkRepaired();
        }
    }

    /// <summary>Why a replica of an old folder has to stay offline, or null if it may resume.</summary>
    /// <remarks>
    /// Where a majority exists without this replica, it may have helped to commit entries that it no longer has, and could now elect a
    /// leader that lacks them. It counts as damaged, and is rebuilt from the others. With fewer replicas, every majority includes it.
    /// </remarks>
    public string? WhyOutdated(Genesis genesis, GroupReplica replica)
    {
        // A shard with fewer voters than the cluster wants was still getting them, and would now decide alone.
        var voters = replica.Core.Configuration.Voters;
        if (voters.Count < ReplicaRepair.FewestReplicas && (replica.Id == GroupId.Meta || voters.Count >= genesis.ReplicationFactor))
        {
            OldCopy(log, replica.Id);
            return null;
        }

        var others = voters.Where(voter => voter != replica.Core.Id).Select(voter => knowledge.NameOf(new NodeId(voter))).ToList();
        var holders = others.Count > 0 ? string.Join(" or ", others.Order(StringComparer.Ordinal)) : "the other replicas";
        return $"The replica of {replica.Id} is older than in this node's last run: the data folder was restored from a backup or a "
            + $"snapshot. The later writes are only on {holders}. The replica stays offline, and is rebuilt once a majority runs without "
            + "it. Start the nodes that are down, or this node with its newest folder. If they are lost for good, use "
            + "\"shardconsole node recover\".";
    }

    /// <summary>False while a replica has work with the store.</summary>
    private bool TryQuarantineOutdated(Genesis? genesis, Action<GroupReplica, string> quarantine)
    {
        if (loop.Groups.Any(replica => replica.Outstanding is not null))
        {
            return false;
        }

        foreach (var replica in loop.Groups.ToList())
        {
            if (WhyOutdated(genesis!, replica) is { } reason)
            {
                quarantine(replica, reason);
            }
        }

        return true;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Group {Group} resumes from a data folder that is older than this node's last run; "
        + "later writes are lost unless another replica has them")]
    private static partial void OldCopy(ILogger logger, GroupId group);
}
