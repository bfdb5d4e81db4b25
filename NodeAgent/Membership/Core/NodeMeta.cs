using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Membership.Core;

/// <summary>What a node says of itself that rarely changes; travels with its incarnation.</summary>
/// <param name="Member">Identity, name, zone, capacity, addresses.</param>
/// <param name="ClusterId">The cluster it belongs to; empty while it is enrolled but not founded.</param>
internal sealed record NodeMeta(Member Member, string ClusterId)
{
    /// <summary>Where the node's gossip is reached.</summary>
    public GossipAddress Address => new(Member.Addresses.Host, Member.Addresses.GossipPort);
}
