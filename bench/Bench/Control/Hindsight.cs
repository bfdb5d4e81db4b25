using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Control;

/// <summary>Knows the load to come, and greedily makes each move that will pay. It is a good policy, and no proven optimum.</summary>
/// <param name="lookAhead">The number of changes of the load that it plans for.</param>
internal sealed class Hindsight(ControlCase situation, ControlWorld world, int lookAhead)
{
    private readonly DrawnCluster cluster = situation.Cluster;
    private readonly double[] changes = [.. situation.Pulses.SelectMany(pulse => new[] { pulse.From, pulse.To }).Distinct().Order()];
    private double plannedFor = double.NaN;

    public void Poll()
    {
        double[] times = [world.Second, .. changes.Where(at => at > world.Second).Take(lookAhead)];
        if (world.IsMoving || times.Length == 1 || times[1] == plannedFor)
        {
            return;
        }

        plannedFor = times[1];
        var pieces = times.Zip(times[1..], PieceOf).ToList();
        var unmoved = Enumerable.Range(0, world.Owners.Length).ToList();
        while (Best(pieces, unmoved) is var (segment, to))
        {
            pieces.ForEach(piece => piece.Servers[world.Owners[segment]] -= piece.Segments[segment]);
            pieces.ForEach(piece => piece.Servers[to] += piece.Segments[segment]);
            unmoved.Remove(segment);
            world.Move(segment, to);
        }
    }

    private Piece PieceOf(double from, double to)
    {
        var (segments, servers) = situation.DemandAt(from);
        foreach (var (segment, load) in segments.Index())
        {
            servers[world.Owners[segment]] += load;
        }

        return new Piece(to - from, segments, servers);
    }

    private (int Segment, int To)? Best(List<Piece> pieces, List<int> unmoved)
    {
        // One deviation to either side stands for the noise.
        double Harm(int server, int segment, int sign) => pieces.Sum(piece =>
        {
            var (load, cpu) = (piece.Servers[server] + (sign * piece.Segments[segment]), cluster.Capacities[server]);
            var deviation = load * (situation.Noise + 0.02);
            return piece.Seconds * (ControlScore.HarmOf(load - deviation, cpu) + ControlScore.HarmOf(load + deviation, cpu)) / 2;
        });

        double[] now = [.. Enumerable.Range(0, cluster.Servers).Select(server => Harm(server, 0, 0))];
        var moves =
            from segment in unmoved
            let source = world.Owners[segment]
            let gain = now[source] - Harm(source, segment, -1) - new ControlScore(0, cluster.Bytes[segment], 1).Total
            where gain > 0
            from to in Enumerable.Range(0, cluster.Servers)
            where to != source
            select (Segment: segment, To: to, Gain: gain + now[to] - Harm(to, segment, 1));
        return moves.DefaultIfEmpty().MaxBy(move => move.Gain) is { Gain: > 0 } best ? (best.Segment, best.To) : null;
    }

    private sealed record Piece(double Seconds, double[] Segments, double[] Servers);
}
