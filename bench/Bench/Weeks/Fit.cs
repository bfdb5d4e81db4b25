using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>
/// Fits the placement to the true demand of a period: it takes the move that saves the most harm, while that exceeds the price. It is
/// a good policy, and no proven optimum.
/// </summary>
internal sealed class Fit(WeekCase week, ControlWorld world)
{
    private const double Headroom = 1.15, Price = 70;

    private readonly WorldCluster cluster = week.Layout;

    /// <summary>Starts the moves that fit the seconds from <paramref name="from"/> to <paramref name="to"/>.</summary>
    public void Run(int from, int to)
    {
        var steps = week.Steps[week.StepAt(from)..(week.StepAt(to - 1) + 1)];
        double[][] segments = [.. world.Owners.Select((_, segment) => Array.ConvertAll(steps, step => Headroom * step[segment]))];
        double[][] servers = [.. cluster.Capacities.Select(cpu => Array.ConvertAll(steps, _ => Headroom * DrawnCluster.IdleShare * cpu))];
        foreach (var (segment, loads) in segments.Index())
        {
            Add(servers, loads, world.Owners[segment], 1);
        }

        var unmoved = Enumerable.Range(0, segments.Length).ToList();
        while (Best(servers, segments, unmoved) is var (segment, shard))
        {
            Add(servers, segments[segment], world.Owners[segment], -1);
            Add(servers, segments[segment], shard, 1);
            unmoved.Remove(segment);
            world.Move(segment, shard);
        }
    }

    private double ShareOf(int shard, int server)
    {
        if (server == world.Leaders[shard])
        {
            return 1;
        }

        return cluster.Holders[shard].Contains(server) ? cluster.FollowerShare : 0;
    }

    private void Add(double[][] servers, double[] loads, int shard, int sign)
    {
        foreach (var server in cluster.Holders[shard])
        {
            var share = sign * ShareOf(shard, server);
            servers[server] = [.. servers[server].Zip(loads, (before, load) => before + (share * load))];
        }
    }

    private double Harm(double[][] servers, int server, double[] loads, double share)
    {
        double harm = 0;
        for (var step = 0; step < loads.Length; step++)
        {
            harm += ControlScore.HarmOf(servers[server][step] + (share * loads[step]), cluster.Capacities[server]);
        }

        return week.TraceStepSeconds * harm;
    }

    private (int Segment, int Shard)? Best(double[][] servers, double[][] segments, List<int> unmoved)
    {
        double[] now = [.. servers.Select((loads, server) => Harm(servers, server, loads, 0))];
        double Gain(int segment, int server, double share) => now[server] - Harm(servers, server, segments[segment], share);
        var moves =
            from segment in unmoved
            let source = world.Owners[segment]
            where cluster.Holders[source].Sum(server => Gain(segment, server, -ShareOf(source, server))) > Price
            from target in Enumerable.Range(0, cluster.Holders.Length)
            let touched = cluster.Holders[source].Union(cluster.Holders[target])
            select (Segment: segment, Shard: target, Gain: touched.Sum(s => Gain(segment, s, ShareOf(target, s) - ShareOf(source, s))));
        return moves.DefaultIfEmpty().MaxBy(move => move.Gain) is { Gain: > Price } best ? (best.Segment, best.Shard) : null;
    }
}
