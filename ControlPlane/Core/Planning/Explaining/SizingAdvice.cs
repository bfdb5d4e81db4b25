using System.Globalization;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>Whether the cluster as a whole is too small or too large for its forecast.</summary>
internal static class SizingAdvice
{
    /// <summary>A cluster that needs at most this share of its nodes is called too large.</summary>
    private const double Roomy = 0.6;

    /// <summary>A Valkey or Redis Cluster needs a majority of its primaries to fail one over.</summary>
    private const int LeastPrimaries = 3;

    /// <summary>The advice with its numbers, by what is shortest; null where the size fits, or where no capacity is known. Needs nodes of equal capacity to count in nodes: takes their mean.</summary>
    public static string? Of(ScoreBoard board)
    {
        var hosted = Placement.Hosted(board.Map, Placement.Alive(board.Members));
        var cpu = Need(board, hosted, null, board.Field, i => board.Members[i].Member.Capacity.CpuMillicores, i => board.Nodes[i].BaseMillicores);
        Needed?[] all = [cpu, .. board.Field.Beside.Select(r => Need(board, hosted, r.Resource, r.Field, i => r.Capacities[i], _ => r.Base))];
        if (all.OfType<Needed>().OrderByDescending(n => n.Nodes / (double)n.Alive).FirstOrDefault() is not { } need)
        {
            return null;
        }

        // As many copies as there are now must still find a node each.
        var replicas = board.Members.Any(m => m.IsPrimary is not null) ? Math.Min(LeastPrimaries, need.Alive) : board.Map.Shards.Select(s => s.Replicas.Length).DefaultIfEmpty(1).Max();
        var needed = Math.Max(replicas, need.Nodes);
        var (one, many) = board.Members.Any(m => m.IsPrimary is not null) ? ("primary", "primaries") : ("node", "nodes");
        var resource = need.Resource is { } other ? $" of {Words.Of(other)}" : "";
        var figures = string.Create(
            CultureInfo.InvariantCulture,
            $"Predicted demand is {Amount(need.Highest)}{resource} at {Words.Time(need.At, board.MadeAt)}, and one {one} provides {Amount(need.Each)} within its comfort zone ({Words.Percent(board.ComfortZone)}).");
        if (needed > need.Alive)
        {
            return $"Too small: the cluster needs {needed} {many} and has {need.Alive} up. Add {needed - need.Alive}; rebalancing cannot fix this. {figures}";
        }

        return need.Alive > replicas && needed <= Roomy * need.Alive
            ? $"Too large: the cluster needs {needed} {(needed == 1 ? one : many)} and has {need.Alive} up. {figures}"
            : null;

        string Amount(double value) => need.Resource is null ? string.Create(CultureInfo.InvariantCulture, $"{value:0} millicores") : Words.Amount(need.Resource, value);
    }

    // How many nodes one resource asks for at its highest; null where no living node has a limit. The nodes' own quantiles are not added: their peaks seldom meet.
    private static Needed? Need(ScoreBoard board, ILookup<NodeId, (int Segment, LoadRole Role)> hosted, NodeResource? resource, LoadField field, Func<int, double> capacityOf, Func<int, double> baseOf)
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

        var scores = total.Scores();
        var highest = scores.Max();
        var each = board.ComfortZone * limited.Average(capacityOf);
        return new Needed(resource, highest, field.Starts[Array.IndexOf(scores, highest)], each, (int)Math.Ceiling(highest / each), limited.Length);
    }

    private sealed record Needed(NodeResource? Resource, double Highest, DateTimeOffset At, double Each, int Nodes, int Alive);
}
