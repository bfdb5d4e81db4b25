using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Planning.Model;

namespace ShardConsole.ControlPlane.Core.Planning.Solver;

/// <summary>The owners and leaders, with the load of every shard and node in each column of the demand. Changes modify it.</summary>
internal sealed class ClusterPlacement : IPlacement
{
    private readonly int[] owners;
    private readonly int[] leaders;
    private readonly int[][] segments;

    // Per column, then per shard or node.
    private readonly double[][] leaderLoads;
    private readonly double[][] followerLoads;
    private readonly double[][] nodeLoads;

    public ClusterPlacement(ClusterModel model, Demand[] columns)
    {
        Model = model;
        Columns = columns;
        owners = [.. model.Owners];
        leaders = [.. model.Leaders];
        var owned = Enumerable.Range(0, owners.Length).ToLookup(segment => owners[segment]);
        segments = [.. leaders.Select((_, shard) => owned[shard].ToArray())];
        leaderLoads = Array.ConvertAll(columns, column => SumPerShard(column.Lead));
        followerLoads = Array.ConvertAll(columns, column => SumPerShard(column.Follow));
        nodeLoads = [.. columns.Select((_, column) => SumPerNode(column))];
    }

    public ClusterModel Model { get; }

    public Demand[] Columns { get; }

    public ImmutableList<Change> Changes { get; private set; } = [];

    public int OwnerOf(int segment) => owners[segment];

    public int LeaderOf(int shard) => leaders[shard];

    public int[] SegmentsOf(int shard) => segments[shard];

    public double ShardLoad(int column, int shard) => leaderLoads[column][shard];

    public double NodeLoad(int column, int node) => nodeLoads[column][node];

    /// <summary>The nodes whose load a change can affect.</summary>
    public int[] NodesOf(Change change) =>
        change.IsTransfer ? [change.From, change.To] : [.. Model.Holders[change.From].Union(Model.Holders[change.To])];

    /// <summary>What changes would add to a node's load.</summary>
    public double Effect(ReadOnlySpan<Change> changes, int column, int node)
    {
        double effect = 0;
        foreach (var change in changes)
        {
            effect += change.IsTransfer
                ? TransferEffect(change, column, node)
                : LoadIn(change.To, change.Item, column, node) - LoadIn(change.From, change.Item, column, node);
        }

        return effect;
    }

    public void Apply(Change change)
    {
        foreach (var node in NodesOf(change))
        {
            for (var column = 0; column < Columns.Length; column++)
            {
                nodeLoads[column][node] += Effect([change], column, node);
            }
        }

        Changes = Changes.Add(change);
        if (change.IsTransfer)
        {
            leaders[change.Item] = change.To;
            return;
        }

        foreach (var (column, demand) in Columns.Index())
        {
            Shift(leaderLoads[column], change, demand.Lead[change.Item]);
            Shift(followerLoads[column], change, demand.Follow[change.Item]);
        }

        owners[change.Item] = change.To;
        segments[change.From] = Array.FindAll(segments[change.From], segment => segment != change.Item);
        segments[change.To] = [.. segments[change.To], change.Item];
    }

    private static void Shift(double[] shardLoads, Change move, double load)
    {
        shardLoads[move.From] -= load;
        shardLoads[move.To] += load;
    }

    private double TransferEffect(Change transfer, int column, int node)
    {
        var leading = leaderLoads[column][transfer.Item] - followerLoads[column][transfer.Item];
        if (node == transfer.From)
        {
            return -leading;
        }

        return node == transfer.To ? leading : 0;
    }

    // The load that a segment puts on a node while it is in a shard.
    private double LoadIn(int shard, int segment, int column, int node)
    {
        if (leaders[shard] == node)
        {
            return Columns[column].Lead[segment];
        }

        return Model.Holders[shard].Contains(node) ? Columns[column].Follow[segment] : 0;
    }

    private double[] SumPerShard(float[] loads) => Array.ConvertAll(segments, owned => owned.Sum(segment => (double)loads[segment]));

    private double[] SumPerNode(int column) =>
    [
        .. Model.Hosted.Select((shards, node) =>
            Columns[column].Bases[node] + shards.Sum(shard => (leaders[shard] == node ? leaderLoads : followerLoads)[column][shard])),
    ];
}
