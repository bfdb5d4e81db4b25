using System.Net.Sockets;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>Membership of ShardConsole's own nodes. They join by themselves, and the meta group refuses an unsafe removal.</summary>
internal sealed class NodeMembership(IFleet fleet, TimeProvider realTime) : IMembership
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The member with this name, or with this address for clients.</summary>
    public static FleetNode? Find(FleetState state, string name, string address) => state.Nodes.FirstOrDefault(node =>
        node.Member.Name == name || node.Member.Addresses.Endpoint(node.Member.Addresses.ClientPort) == address
        || node.Aliases.Contains(address));

    public async Task<Progress> InspectAsync(string name, string address, IReadOnlyList<NodeId> members, CancellationToken cancellation) =>
        Find(fleet.State, name, address) is { } node
            ? members.Contains(node.Id) ? Progress.Refused($"{name} was already a member of the cluster.")
                : Progress.Done with { Node = node.Id }
            : await ListensAsync(address, cancellation)
                ? Progress.Waiting($"{name} has not joined. It needs an empty data folder, a seed and the cluster key.")
                : new Progress(ProgressState.Silent, $"{name} does not respond.");

    public Task<Progress> JoinAsync(IReadOnlyList<IReadOnlyList<Newcomer>> shards, CancellationToken cancellation)
    {
        var state = fleet.State;
        var copies = state.Map.Shards.Max(shard => shard.Replicas.Length);
        var late = shards.Select(shard => shard[0].Node).Where(node => state.Find(node) is not { IsServing: true }
            || state.Map.Shards.Where(shard => shard.PreferredLeader == node).ToList() is var led
            && (led.Count == 0 || led.Exists(shard => shard.Replicas.Length < copies)));
        return Task.FromResult(
            late.Select(node => Progress.Waiting($"The shards of {NameOf(node)} lack replicas.")).FirstOrDefault(Progress.Done));
    }

    public async Task<Progress> RemoveAsync(
        IReadOnlyList<Newcomer> servers, IReadOnlyDictionary<ShardId, int> copies, CancellationToken cancellation)
    {
        var (state, progress) = (fleet.State, Progress.Done);
        foreach (var node in servers.Select(server => server.Node).Where(node => state.Find(node) is not null))
        {
            var change = !state.Draining.Contains(node) ? MemberChange.Retire
                : DrainBook.IsEmpty(state, node) ? MemberChange.Leave : (MemberChange?)null;
            var answer = change is not { } due ? null
                : await fleet.WithMembers(members => members.ChangeMemberAsync(node, due, ResizeDriver.By, "resize", cancellation));
            progress = Progress.Waiting(answer?.Detail ?? $"{NameOf(node)} still holds replicas.");
        }

        return progress;
    }

    private string NameOf(NodeId node) => fleet.State.Find(node)?.Member.Name ?? node.ToString();

    private async Task<bool> ListensAsync(string address, CancellationToken cancellation)
    {
        using var client = new TcpClient();
        try
        {
            var url = new Uri($"tcp://{address}");
            await client.ConnectAsync(url.DnsSafeHost, url.Port, cancellation).AsTask().WaitAsync(ConnectTimeout, realTime, cancellation);
            return true;
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return false;
        }
    }
}
