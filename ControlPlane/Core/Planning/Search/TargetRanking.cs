using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// Ranks shards by their room for load. A move changes the room of few shards, so a large cluster is ranked as a whole only now and then,
/// and in between only its emptiest shards are.
/// </summary>
internal sealed class TargetRanking
{
    private const int PoolSize = 256;
    private const int ChangesPerRanking = 32;

    private (int Resource, int Steps, int Changes, int[] Shards) pool = (-1, 0, 0, []);

    /// <summary>The shards with the most room for load of a subject's resource, the emptiest first.</summary>
    public int[] Emptiest(Evaluation placement, Subject source, int count, int steps)
    {
        var model = placement.Model;
        var resource = source.IsNode ? Array.IndexOf(model.Resources[source.Owner], source) : 0;
        double Fullness(Subject subject) => placement.Peak(subject, steps) / subject.Limit;
        double OfNode(int node) => node < 0 ? 0 : Fullness(model.Resources[node][resource]);

        // Every replica stores a segment, but the leader bears most of its other load.
        (double, int) Rank(int shard) => (Fullness(model.Subjects[shard]) + (source.Resource == NodeResource.Memory
            ? model.Holders[shard].Select(OfNode).DefaultIfEmpty().Max()
            : OfNode(placement.LeaderOf(shard))), shard);

        if ((pool.Resource, pool.Steps) != (resource, steps) || Math.Abs(placement.Changes.Count - pool.Changes) >= ChangesPerRanking)
        {
            pool = (resource, steps, placement.Changes.Count, [.. Enumerable.Range(0, model.ShardCount).OrderBy(Rank).Take(PoolSize)]);
        }

        return [.. pool.Shards.OrderBy(Rank).Take(count)];
    }
}
