using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Sharding.Scaling;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;

/// <summary>The simulated fleet as one control plane sees it. It shows failures, and records what starts on request.</summary>
internal sealed class ObservedFleet(NodeCluster cluster) : IFleet, IReplicaControl, IMemberControl
{
    public event Action? Changed;

    public FleetState State { get; private set; } = FleetState.Unknown;

    public FleetCapabilities Capabilities => Fleet.Capabilities;

    private SimulatedFleet Fleet => cluster.Fleet;

    public void Publish()
    {
        FleetNode Seen(FleetNode node) =>
            cluster.IsUp(node.Id) ? node : node with { Health = NodeHealth.Dead, HeardAt = State.Find(node.Id)?.HeardAt };

        State = Fleet.State with
        {
            Nodes = [.. Fleet.State.Nodes.Select(Seen)],
            MetaLeader = Fleet.State.MetaReplicas.FirstOrDefault(cluster.IsUp),
        };
        Changed?.Invoke();
    }

    public Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation) =>
        PublishedAsync(Fleet.StartMovesAsync(moves, cancellation));

    public Task<FleetAnswer> ChangeMoveAsync(
        ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) =>
        PublishedAsync(Fleet.ChangeMoveAsync(migration, change, by, reason, cancellation));

    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) =>
        PublishedAsync(Fleet.SetHaltAsync(request, cancellation));

    public Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) =>
        PublishedAsync(Fleet.SetLimitsAsync(limits, cancellation));

    public Task<FleetAnswer> ChangeMemberAsync(
        NodeId node, MemberChange change, string by, string reason, CancellationToken cancellation) =>
        PublishedAsync(Fleet.ChangeMemberAsync(node, change, by, reason, cancellation));

    public async Task<FleetAnswer> ReplaceReplicaAsync(GroupId group, ReplaceReplica request, CancellationToken cancellation)
    {
        var before = Fleet.State.ReplicaChanges.Count;
        var answer = await PublishedAsync(Fleet.ReplaceReplicaAsync(group, request, cancellation));
        if (State.ReplicaChanges.Count > before)
        {
            cluster.Starts.Add(new Start(StartKind.ReplicaChange, $"a new replica of {group} on {cluster.NameOf((int)request.To.Value)}")
            {
                Plan = request.By == ResizeDriver.By ? cluster.Provisioner.Resize : null,
                Shard = State.Map.Shards.FirstOrDefault(shard => GroupId.Of(shard.Id) == group)?.Id.Value,
                Receivers = [(int)request.To.Value],
            });
        }

        return answer;
    }

    public async Task<FleetAnswer> TransferLeaderAsync(ShardId shard, TransferLeader request, CancellationToken cancellation)
    {
        var before = Fleet.State.Map.Find(shard)?.PreferredLeader;
        var answer = await PublishedAsync(Fleet.TransferLeaderAsync(shard, request, cancellation));
        if (answer.Accepted && before != request.To)
        {
            cluster.Starts.Add(new Start(StartKind.LeaderTransfer, $"the transfer of {shard} to {cluster.NameOf((int)request.To.Value)}")
            {
                Shard = shard.Value,
                Receivers = [(int)request.To.Value],
            });
        }

        return answer;
    }

    public Task<FleetAnswer> CancelReplicasAsync(ulong change, string by, string reason, CancellationToken cancellation) =>
        PublishedAsync(Fleet.CancelReplicasAsync(change, by, reason, cancellation));

    private async Task<T> PublishedAsync<T>(Task<T> request)
    {
        var answer = await request;
        cluster.ObserveMigrations();
        Publish();
        return answer;
    }
}
