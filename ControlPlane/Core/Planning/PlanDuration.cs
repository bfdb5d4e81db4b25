using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// How long a plan takes under the limits that are in force when somebody asks: they may have changed since it was made. The one place for all who show it.
/// It is the shortest time that the limits allow; a copy that slows down because clients wait takes longer.
/// </summary>
internal static class PlanDuration
{
    /// <summary>Real seconds in which the plan's moves and replacements are under way, without what they wait for their own start; 0 where nothing is copied.</summary>
    /// <param name="map">Who leads a shard there sends what leaves it, and receives what comes.</param>
    public static double Seconds(Plan plan, ShardMap map, MigrationLimits limits, PlanningOptions options) =>
        Math.Max(OfMoves(plan.Moves, map, limits, options), OfReplacements(plan.Replacements, options));

    // The fullest of cluster, places and nodes decides. Segments between the same two shards go together, and so do the seconds that they need beside the copying.
    private static double OfMoves(IReadOnlyList<Move> moves, ShardMap map, MigrationLimits limits, PlanningOptions options)
    {
        if (moves.Count == 0)
        {
            return 0;
        }

        var places = Math.Max(1, limits.MaxConcurrentMoves);
        var (node, cluster) = (Math.Max(1.0, limits.NodeBytesPerSecond), Math.Max(1.0, limits.ClusterBytesPerSecond));
        double Fullest(Func<Move, ShardId> end) => moves.GroupBy(m => map.Find(end(m))?.PreferredLeader).Max(g => g.Sum(m => m.Bytes));
        var pairs = moves.Select(m => (m.From, m.To)).Distinct().Count();
        var copying = Math.Max(moves.Sum(m => m.Bytes) / Math.Min(cluster, places * node), Math.Max(Fullest(m => m.From), Fullest(m => m.To)) / node);
        return copying + (Math.Ceiling(pairs / (double)places) * options.SecondsPerMove);
    }

    // The limits are of moves: a new replica fetches its state as fast as it can, each node its own.
    private static double OfReplacements(IReadOnlyList<ReplicaReplacement> replacements, PlanningOptions options) =>
        replacements.GroupBy(r => r.To).Select(g => g.Sum(r => r.Bytes) / options.CopyBytesPerSecond).DefaultIfEmpty(0).Max();
}
