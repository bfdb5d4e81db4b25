using ShardConsole.ControlPlane.Core.Planning.Model;

namespace ShardConsole.ControlPlane.Core.Planning.Goals;

/// <summary>How evenly one quantity is spread over the shards, as the sum of the squares of their shares.</summary>
/// <param name="segments">Each segment's part of an average shard.</param>
internal sealed class ShardShares(Evaluation start, int shardCount, double[] segments, double weight)
{
    private readonly double[] shards = [.. Enumerable.Range(0, shardCount).Select(shard => start.SegmentsOf(shard).Sum(s => segments[s]))];

    public double GainOf(Change[] moves)
    {
        var gain = moves.Sum(Apply);
        Array.ForEach(moves, move => Apply(move.Reversed));
        return gain;
    }

    /// <summary>Returns the weighted fall of the sum.</summary>
    public double Apply(Change move)
    {
        var (share, from, to) = (segments[move.Item], shards[move.From], shards[move.To]);
        (shards[move.From], shards[move.To]) = (from - share, to + share);
        return 2 * weight * share * (from - to - share);
    }
}
