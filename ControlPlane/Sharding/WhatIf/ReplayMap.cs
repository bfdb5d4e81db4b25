using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.WhatIf;

/// <summary>The map that a replay starts from. Today's would credit "no moves" with every move that was made for the same load.</summary>
internal static class ReplayMap
{
    /// <summary>Today's shards and replicas, with the owners and leaders of an earlier time where those still exist.</summary>
    public static ShardMap Of(ShardMap today, MapSnapshot? earlier)
    {
        if (earlier is null || earlier.Owners.Length != today.SegmentCount)
        {
            return today;
        }

        var leaders = earlier.Shards.ToDictionary(shard => shard.Id, shard => shard.Leader);
        ShardInfo AsLed(ShardInfo shard) => leaders.TryGetValue(shard.Id, out var leader) && shard.Replicas.Contains(leader)
            ? shard with { PreferredLeader = leader }
            : shard;

        return today with
        {
            Owners = [.. earlier.Owners.Zip(today.Owners, (then, now) => today.Find(then) is null ? now : then)],
            Shards = [.. today.Shards.Select(AsLed)],
        };
    }
}
