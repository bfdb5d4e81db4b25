using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Routing;

/// <summary>
/// Who leads the shards of which this node holds a replica, as it knows it at one moment. A command over the whole key space answers for what this node leads; it may do so
/// only where it is known of the other shards too that somebody leads them, or nobody would answer for them.
/// </summary>
/// <param name="Leading">Replicas here that lead and serve, with their terms.</param>
/// <param name="Undecided">Shards with a replica here for which nobody may answer now, as far as this node knows.</param>
/// <param name="SettledFor">For how long each of the other shards has had the leader that it has; <see cref="TimeSpan.MaxValue"/> where there is none.</param>
internal sealed record LedShards(IReadOnlyList<(IShardReplica Replica, ulong Term)> Leading, IReadOnlySet<ShardId> Undecided, TimeSpan SettledFor)
{
    public static LedShards Of(INodeView view)
    {
        var leading = new List<(IShardReplica Replica, ulong Term)>();
        var settledFor = TimeSpan.MaxValue;
        foreach (var replica in view.Replicas)
        {
            if (replica.ServingTerm is > 0 and var term)
            {
                leading.Add((replica, term));
            }
            else if (replica.Following is { } following && following < settledFor)
            {
                settledFor = following;
            }
        }

        var undecided = new HashSet<ShardId>();
        foreach (var shard in view.Map.Shards)
        {
            if (shard.Replicas.Contains(view.Self) && !leading.Exists(l => l.Replica.Shard == shard.Id) && !IsLedElsewhere(view, shard.Id))
            {
                undecided.Add(shard.Id);
            }
        }

        return new LedShards(leading, undecided, settledFor);
    }

    /// <summary>Whether somebody is known to serve the shard: this node, or another that is reachable.</summary>
    public static bool IsServed(INodeView view, ShardId shard) => view.Replica(shard) is { ServingTerm: > 0 } || IsLedElsewhere(view, shard);

    private static bool IsLedElsewhere(INodeView view, ShardId shard)
    {
        if (view.Replica(shard) is { } replica)
        {
            return replica.Following is not null;
        }

        // None here, or one that could not be opened: gossip tells.
        var leader = view.LeaderOf(shard);
        return !leader.IsNone && leader != view.Self && view.IsAlive(leader);
    }
}
