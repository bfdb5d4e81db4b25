using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>Whether the cluster as a whole is too small or too large for its forecast.</summary>
/// <param name="Needed">The nodes that its predicted demand needs; primaries if <paramref name="HasPrimaries"/>.</param>
/// <param name="Resource">What it is shortest of; null for CPU.</param>
/// <param name="Each">What one node provides within its comfort zone.</param>
internal sealed record SizingAdvice(
    int Needed, int Up, bool HasPrimaries, NodeResource? Resource, double Demand, DateTimeOffset At, double Each, double ComfortZone)
{
    /// <summary>A cluster that needs at most this share of its nodes is called too large.</summary>
    private const double Roomy = 0.6;

    /// <summary>A Valkey or Redis Cluster needs a majority of its primaries to fail one over.</summary>
    private const int LeastPrimaries = 3;

    /// <summary>The advice with its numbers, by what is shortest; null where the size fits, or where no capacity is known. Needs nodes of equal capacity to count in nodes: takes their mean.</summary>
    public static SizingAdvice? Of(ScoreBoard board)
    {
        var hosted = Placement.Hosted(board.Map, Placement.Alive(board.Members));
        var cpu = Need(board, hosted, null, board.Field, i => board.Members[i].Member.Capacity.CpuMillicores, i => board.Nodes[i].BaseMillicores);
        Requirement?[] all = [cpu, .. board.Field.Beside.Select(r => Need(board, hosted, r.Resource, r.Field, i => r.Capacities[i], _ => r.Base))];
        if (all.OfType<Requirement>().OrderByDescending(n => n.Nodes / (double)n.Alive).FirstOrDefault() is not { } need)
        {
            return null;
        }

        // As many copies as there are now must still find a node each.
        var replicas = board.Members.Any(m => m.IsPrimary is not null) ? Math.Min(LeastPrimaries, need.Alive) : board.Map.Shards.Select(s => s.Replicas.Length).DefaultIfEmpty(1).Max();
        var needed = Math.Max(replicas, need.Nodes);
        return needed > need.Alive || (need.Alive > replicas && needed <= Roomy * need.Alive)
            ? new SizingAdvice(
                needed, need.Alive, board.Members.Any(m => m.IsPrimary is not null), need.Resource, need.Highest, need.At, need.Each, board.ComfortZone)
            : null;
    }

    // How many nodes one resource asks for at its highest; null where no living node has a limit. The nodes' own quantiles are not added: their peaks seldom meet.
    private static Requirement? Need(ScoreBoard board, ILookup<NodeId, (int Segment, LoadRole Role)> hosted, NodeResource? resource, LoadField field, Func<int, double> capacityOf, Func<int, double> baseOf)
    {
        int[] limited = [.. Enumerable.Range(0, board.Members.Count).Where(i => board.Members[i] is { Alive: true, TakesLoad: true } && capacityOf(i) > 0)];
        if (limited.Length == 0)
        {
            return null;
        }

        var total = new LoadSum(field, limited.Sum(baseOf));
        foreach (var (segment, role) in limited.SelectMany(i => hosted[board.Members[i].Member.Id]))
        {
            total.Add(role, segment);
        }

        // The upper bound says that a cluster is too large. Only the mean says that it is too small.
        var each = board.ComfortZone * limited.Average(capacityOf);
        var scores = total.Scores();
        scores = scores.Max() > each * limited.Length ? [.. scores.Select((_, step) => total.Mean(step))] : scores;
        var highest = scores.Max();
        return new Requirement(resource, highest, field.Starts[Array.IndexOf(scores, highest)], each, (int)Math.Ceiling(highest / each), limited.Length);
    }

    private sealed record Requirement(NodeResource? Resource, double Highest, DateTimeOffset At, double Each, int Nodes, int Alive);
}
