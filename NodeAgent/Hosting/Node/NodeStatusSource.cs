using System.Collections.Immutable;
using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Hosting.Node.Health;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>What the node says of itself in its reports, its gossip and on its admin port.</summary>
internal sealed class NodeStatusSource(NodeHost host, NodeHealthMonitor health, ClusterKnowledge knowledge, ClientServices clients, IMigrationView migrations, CapacityMeter capacity, MigrationOptions options, AccountReader accounts) : IStatusSource
{
    /// <inheritdoc/>
    public string ClusterId => host.Genesis?.ClusterId ?? "";

    /// <inheritdoc/>
    public NodeId Node => knowledge.Self;

    /// <inheritdoc/>
    public NodeStatus Status() => new(
        knowledge.Map.Epoch, knowledge.MapDigest, new NodeUse(0, 0, 0, 0), clients.Clients.Count, knowledge.MetaLeader.Node, knowledge.State?.Halted ?? false,
        Replicas(), [.. migrations.Migrations])
    {
        Problems = health.Problems,
        Addresses = knowledge.Announced(Node)?.Addresses,
        OwnComfortPercent = options.HasOwnComfortZone ? (int)Math.Round(100 * options.ComfortZone) : 0,
        Measured = capacity.Latest,
        Evicts = EvictionPolicy.EvictsAtLimit(clients.Config.Word("maxmemory-policy"), clients.Config.Number("maxmemory"), clients.Stats.CountEvicted()),
    };

    /// <inheritdoc/>
    public NodeAccount Account(LoadView bucket, IReadOnlyList<SlowTally> slow) => accounts.Read(bucket, slow);

    /// <inheritdoc/>
    public IReadOnlyList<SegmentHolding> Holdings()
    {
        var holdings = new List<SegmentHolding>();
        foreach (var shard in host.Shards.Where(s => s.ServingTerm != 0))
        {
            foreach (var segment in shard.Machine.Segments)
            {
                // Most are not: looked at again under the lock.
                if (segment.State != SegmentState.Owned)
                {
                    continue;
                }

                lock (shard.Gate(segment.Id))
                {
                    if (segment is { State: SegmentState.Owned, Table: { } table })
                    {
                        holdings.Add(new SegmentHolding(segment.Id, table.Count, table.DataBytes));
                    }
                }
            }
        }

        return holdings;
    }

    private ImmutableArray<ReplicaStatus> Replicas() => [.. host.Shards.Select(Replica)];

    /// <summary>Numbers are read while the loop changes them: each is right, together they may be of two moments.</summary>
    private static ReplicaStatus Replica(ShardReplica shard) => new(
        shard.Shard, shard.ServingTerm != 0 ? ReplicaRole.Leader : Role(shard.Core.Role), shard.Core.Term, shard.Leader, shard.Core.Commit, shard.Applied,
        shard.Log.FirstIndex, shard.Log.LastIndex)
    {
        FailedOver = shard.ServingTerm != 0 ? shard.Core.HasLostLeader : null,
    };

    private static ReplicaRole Role(RaftRole role) => role switch
    {
        RaftRole.Leader => ReplicaRole.Candidate,
        RaftRole.Follower => ReplicaRole.Follower,
        _ => ReplicaRole.Candidate,
    };
}
