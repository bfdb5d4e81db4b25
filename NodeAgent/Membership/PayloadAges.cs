using System.Collections.Concurrent;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>Notes when each member's newest payload arrived, since a payload carries no time. Safe for concurrent use.</summary>
internal sealed class PayloadAges(IMembership membership, TimeProvider time) : IHostedService
{
    private readonly ConcurrentDictionary<NodeId, (ulong Version, long At)> arrivals = new();

    /// <summary>0 for a payload that has only just arrived.</summary>
    public long AgeMs(NodeId member) =>
        arrivals.TryGetValue(member, out var arrival) ? (long)time.GetElapsedTime(arrival.At).TotalMilliseconds : 0;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        membership.Changed += Observe;
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        membership.Changed -= Observe;
        return Task.CompletedTask;
    }

    private void Observe(MembershipView view)
    {
        foreach (var member in view.Members.Values)
        {
            if (!arrivals.TryGetValue(member.Id, out var arrival) || arrival.Version != member.GossipVersion)
            {
                arrivals[member.Id] = (member.GossipVersion, time.GetTimestamp());
            }
        }

        foreach (var (member, _) in arrivals)
        {
            if (!view.Members.ContainsKey(member))
            {
                arrivals.TryRemove(member, out _);
            }
        }
    }
}
