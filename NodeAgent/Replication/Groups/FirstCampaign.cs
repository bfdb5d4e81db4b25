using ShardConsole.NodeAgent.Raft;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Decides which replicas of a starting node campaign without waiting for a random election timeout.</summary>
internal static class FirstCampaign
{
    /// <summary>True for a group's only voter, and for its preferred leader if the cluster is new. Neither can meet a rival.</summary>
    public static bool IsOwn(Genesis genesis, GroupId group, ConfigurationState configuration, NodeId self, bool isNewCluster)
    {
        if (configuration is { Voters: [var only], IsJoint: false })
        {
            return only == self.Value;
        }

        return isNewCluster && self == (group == GroupId.Meta ? genesis.MetaVoters[0] : genesis.Map.Find(group.Shard)?.PreferredLeader);
    }
}
