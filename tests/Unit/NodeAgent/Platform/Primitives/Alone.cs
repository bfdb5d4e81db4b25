using System.Collections.Frozen;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Platform.Primitives;

/// <summary>Gossip that knows nobody.</summary>
internal sealed class Alone : IMembership
{
    public event Action<MembershipView>? Changed
    {
        add { }
        remove { }
    }

    public MembershipView View { get; } = new(TwoNodes.N1, FrozenDictionary<NodeId, MemberView>.Empty, 0);

    public string? Trouble => null;

    public void Publish(NodeGossip gossip)
    {
    }

    public void SetClusterId(string clusterId)
    {
    }

    public void SetMemberAddresses(IEnumerable<GossipAddress> addresses)
    {
    }

    public Task LeaveAsync(CancellationToken cancellation) => Task.CompletedTask;
}
