using ShardConsole.ControlPlane.Fleets.Simulated;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>The servers, shards and segments of a <see cref="ControlWorld"/> at its start.</summary>
/// <param name="Capacities">Millicores per server.</param>
/// <param name="Owners">The shard of each segment.</param>
/// <param name="Bytes">The size of each segment.</param>
internal sealed record WorldCluster(int[] Capacities, int[] Owners, long[] Bytes, double ServerBytes)
{
    /// <summary>The servers of each shard, its first leader first. By default each server is one shard, as on Valkey.</summary>
    public int[][] Holders { get; init; } = [.. Capacities.Select((_, server) => new[] { server })];

    /// <summary>A follower's load as a share of its leader's.</summary>
    public double FollowerShare { get; init; }

    /// <summary>The options of the simulated nodes that hold the data; null for a Valkey Cluster.</summary>
    public SimulatedOptions? Nodes { get; init; }

    public int Servers => Capacities.Length;

    public bool HasFollowers => Holders[0].Length > 1;
}
