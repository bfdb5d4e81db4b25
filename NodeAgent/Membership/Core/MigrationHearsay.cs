using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Membership.Core;

/// <summary>
/// Merges what members gossip about migrations. Replicas of the meta group publish the unfinished ones with their phases, and a source
/// publishes how much it has copied.
/// </summary>
internal static class MigrationHearsay
{
    /// <summary>The merged status; null if no replica of the meta group has been heard.</summary>
    /// <param name="ageMs">Time since a member's payload arrived.</param>
    public static GossipedMigrations? Merge(MembershipView view, IReadOnlyCollection<NodeId> metaReplicas, Func<NodeId, long> ageMs)
    {
        // The list comes from one replica: a union would keep what a dead or lagging one has not seen end.
        var leader = view.MetaLeader()?.Node;
        var reporter = view.Members.Values.Where(m => m.GossipVersion > 0 && metaReplicas.Contains(m.Id))
            .OrderByDescending(m => m.IsReachable)
            .ThenByDescending(m => m.Gossip.Epoch)
            .ThenByDescending(m => m.IsReachable && m.Id == leader)
            .ThenBy(m => ageMs(m.Id))
            .ThenBy(m => m.Id)
            .FirstOrDefault();
        if (reporter is null)
        {
            return null;
        }

        var copied = view.Members.Values.SelectMany(m => m.Gossip.Migrations).ToLookup(m => m.Id, m => m.CopiedBytes);
        var listed = reporter.Gossip.Migrations;
        return new GossipedMigrations(
            reporter.Id,
            ageMs(reporter.Id),
            [.. listed.Where(m => Enum.IsDefined(m.Phase)).Select(m => new GossipedMigration(m.Id, m.Phase, copied[m.Id].Max()))],
            listed.Length == NodeGossip.MaxMigrations);
    }
}
