using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// What shards and nodes carry of the segments whose place is decided already. Load only grows with what is still to come, so it bounds from below what any completion leaves over
/// the limits. Segments are put back in the reverse order of their coming.
/// </summary>
internal sealed class DecidedLoads
{
    private readonly Layout layout;
    private readonly LoadField field;
    private readonly Entry[] shards;
    private readonly Entry?[] nodes;
    private readonly double[] open;
    private readonly Stack<(Entry Entry, double[] Scores, double Excess)> before = new();
    private readonly Stack<double[]> spare = new();
    private double excess;

    /// <param name="layout">As it is before anything is decided.</param>
    /// <param name="movable">Segments whose place is open: they are taken out.</param>
    public DecidedLoads(Layout layout, LoadField field, IReadOnlyList<int> movable)
    {
        (this.layout, this.field) = (layout, field);
        shards = [.. layout.Shards.Select(s => new Entry(s))];
        nodes = [.. layout.Nodes.Select(n => double.IsFinite(n.Limit) ? new Entry(n) : null)];
        open = new double[field.StepCount];
        foreach (var segment in movable)
        {
            var shard = layout.OwnerOf(segment);
            Open(segment, 1);
            shards[shard].Sum.Add(LoadRole.Lead, segment, -1);
            foreach (var (node, role) in layout.Roles[shard])
            {
                nodes[node]?.Sum.Add(role, segment, -1);
            }
        }

        foreach (var entry in shards.Concat(nodes.OfType<Entry>()))
        {
            entry.Scores = entry.Sum.Scores();
            entry.Excess = entry.Limited.Excess(entry.Scores);
            excess += entry.Excess;
        }
    }

    /// <summary>Decides that a segment is in a shard; false where that harms somebody whatever comes after. <see cref="Leave"/> follows in both cases.</summary>
    public bool Put(int segment, int shard)
    {
        Open(segment, -1);
        var holds = Add(shards[shard], LoadRole.Lead, segment);
        foreach (var (node, role) in layout.Roles[shard])
        {
            holds &= nodes[node] is not { } entry || Add(entry, role, segment);
        }

        return holds;
    }

    /// <summary>Takes the last segment that was put out again.</summary>
    public void Leave(int segment, int shard)
    {
        Open(segment, 1);
        shards[shard].Sum.Add(LoadRole.Lead, segment, -1);
        foreach (var (node, role) in layout.Roles[shard])
        {
            nodes[node]?.Sum.Add(role, segment, -1);
        }

        for (var count = 1 + layout.Roles[shard].Count(r => nodes[r.Node] is not null); count > 0; count--)
        {
            var (entry, scores, old) = before.Pop();
            excess += old - entry.Excess;
            spare.Push(entry.Scores);
            (entry.Scores, entry.Excess) = (scores, old);
        }
    }

    /// <summary>Least excess that any completion leaves, minutes × ratio: what is over the limits already, and what the shards together have no room for.</summary>
    public double Bound()
    {
        var bound = excess;
        for (var k = 0; k < field.StepCount; k++)
        {
            double room = 0, largest = 0;
            foreach (var shard in shards)
            {
                // Who is not judged takes anything; who is over its limit already has that counted.
                var limited = shard.Limited;
                var most = limited.Triggered ? Math.Max(limited.Relief, shard.Scores[k]) : Math.Max(limited.Relief, limited.Before[k]);
                room += limited.IsJudged(k) ? Math.Max(0, most - shard.Sum.Mean(k)) : double.PositiveInfinity;
                largest = Math.Max(largest, limited.Relief);
            }

            bound += largest > 0 ? field.SpanMinutes[k] * Math.Max(0, open[k] - room) / largest : 0;
        }

        return bound;
    }

    private void Open(int segment, int sign)
    {
        var means = field.Means(LoadRole.Lead, segment);
        for (var k = 0; k < open.Length; k++)
        {
            open[k] += sign * means[k];
        }
    }

    private bool Add(Entry entry, LoadRole role, int segment)
    {
        before.Push((entry, entry.Scores, entry.Excess));
        var scores = spare.Count > 0 ? spare.Pop() : new double[field.StepCount];
        entry.Sum.Add(role, segment);
        entry.Sum.ScoresInto(scores);
        excess -= entry.Excess;
        (entry.Scores, entry.Excess) = (scores, entry.Limited.Excess(scores));
        excess += entry.Excess;
        return entry.Limited.FirstHarm(scores) < 0;
    }

    private sealed class Entry(Limited limited)
    {
        public Limited Limited => limited;

        public LoadSum Sum { get; } = limited.Sum.Copy();

        public double[] Scores { get; set; } = [];

        public double Excess { get; set; }
    }
}
