using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>Who carried each segment in the past of a view, who carries it in the forecast, and which of them the view includes.</summary>
internal sealed class HeatmapOwners
{
    private readonly HeatmapView view;
    private readonly SegmentMatrix forecast;
    private readonly Range range;
    private readonly IReadOnlyList<Move> moves;
    private readonly Dictionary<NodeId, int> nodeById = [];
    private readonly Dictionary<string, int> nodeByName = new(StringComparer.Ordinal);
    private readonly Dictionary<int, int> lastLeaders = [];
    private readonly List<string> nodeNames = [];

    // An open plan counts only from the time at which it will have run.
    private readonly MapPeriod[]? aheadPerColumn;

    public HeatmapOwners(HeatmapInput input)
    {
        view = input.View;
        IsPartial = view.IsFiltered || view.HasSegmentRange;
        var end = view.LastSegment < 0 ? input.Map.SegmentCount : Math.Min(view.LastSegment + 1, input.Map.SegmentCount);
        range = Math.Min(view.FirstSegment, end)..end;
        Segments = [.. Enumerable.Range(range.Start.Value, end - range.Start.Value)];
        (Measured, forecast) = (MatrixOf(input, ..input.FirstForecastColumn), MatrixOf(input, input.FirstForecastColumn..));

        var current = CurrentMap(input);
        Timeline = input.Maps?.Latest.Owners.Length == current.Owners.Length ? input.Maps : MapTimeline.Assuming(current);
        Past = MapPeriod.Covering(Timeline, Measured);

        var planned = view.Mode == HeatmapMode.AfterPlan ? input.Plan?.Plan.Moves : null;
        moves = [.. (planned ?? []).Where(m => m.Segment.Value < input.Map.SegmentCount && input.Map.Find(m.To) is not null)];
        Moved = moves.Select(m => (int)m.Segment.Value).ToHashSet();
        Ahead = After(moves);
        aheadPerColumn = planned is not null && input.Plan?.Summary.Eta is { } eta
            ? eta.PerStep(forecast.Starts, done => After(moves.Where(move => done.Contains(move.Number)))) : null;
        IndexNodes(input.Nodes);

        MapPeriod After(IEnumerable<Move> made)
        {
            var after = current.Owners.ToBuilder();
            foreach (var move in made)
            {
                after[move.Segment.Value] = move.To;
            }

            return MapPeriod.Constant(current with { Owners = after.ToImmutable() });
        }
    }

    /// <summary>Whether the view leaves out some shards or segments.</summary>
    public bool IsPartial { get; }

    public MapTimeline Timeline { get; }

    /// <summary>The measured columns.</summary>
    public SegmentMatrix Measured { get; }

    /// <summary>The maps of the measured columns.</summary>
    public MapPeriod Past { get; }

    /// <summary>The map of the forecast: the current one, or that after the view's plan.</summary>
    public MapPeriod Ahead { get; }

    /// <summary>The segments in the view's range, whoever owns them.</summary>
    public int[] Segments { get; }

    /// <summary>Segments that the plan moves.</summary>
    public IReadOnlySet<int> Moved { get; }

    /// <summary>The members, followed by past leaders that have left.</summary>
    public IReadOnlyList<string> NodeNames => nodeNames;

    /// <summary>The index of the leader, or <see cref="HeatmapBuilder.NoLeader"/>.</summary>
    public int NodeOf(ShardPlacement shard) => nodeById.GetValueOrDefault(shard.Leader, HeatmapBuilder.NoLeader);

    /// <summary>The index of a node by a current or former name; -1 for an unknown one.</summary>
    public int NodeOf(string name) => nodeByName.GetValueOrDefault(name, -1);

    public int LastLeaderOf(int shard) => lastLeaders.GetValueOrDefault(shard, HeatmapBuilder.NoLeader);

    public bool Includes(SegmentId segment) => segment.Value >= range.Start.Value && segment.Value < range.End.Value;

    public bool Includes(ShardPlacement shard) => Includes(shard.Id, shard.LeaderName);

    public bool Includes(ShardId shard, string leader) =>
        (view.Shard == 0 || view.Shard == shard.Value) && (view.Node is null || NodeOf(view.Node) == NodeOf(leader));

    public bool Includes(MapChange change) =>
        (Includes(change.From, change.FromNode) || Includes(change.To, change.ToNode))
        && (!view.HasSegmentRange || change.Kind == MapChangeKind.Leader || change.Segments.Any(Includes));

    /// <inheritdoc cref="OwnedLoad.Sum"/>
    public float[][] SumPast(IReadOnlyList<float[]> columns, int rows, Func<ShardPlacement, int> rowOf) =>
        OwnedLoad.Sum(Past, Measured with { Values = columns }, rows, rowOf, range);

    /// <inheritdoc cref="OwnedLoad.Sum"/>
    public float[][] SumAhead(IReadOnlyList<float[]> columns, int rows, Func<ShardPlacement, int> rowOf)
    {
        var sums = (aheadPerColumn ?? []).Append(Ahead).Distinct()
            .ToDictionary(period => period, period => OwnedLoad.Sum(period, forecast with { Values = columns }, rows, rowOf, range));
        return [.. columns.Select((_, column) => sums[aheadPerColumn?[column] ?? Ahead][column])];
    }

    /// <summary>Where the moved segments stand: one mark for each run of rows; only the first of a pair of shards carries the count.</summary>
    public IReadOnlyList<MovedMark> MovedMarks(IReadOnlyList<int[]> rows)
    {
        var marks = new List<MovedMark>();
        var moveOf = moves.ToDictionary(m => (int)m.Segment.Value);
        foreach (var pair in moves.GroupBy(m => (m.From, m.To)).OrderBy(g => g.Key.To).ThenBy(g => g.Key.From))
        {
            var count = pair.Count();
            var run = -1;
            for (var r = 0; r <= rows.Count; r++)
            {
                var inside = r < rows.Count && rows[r].Any(s => moveOf.TryGetValue(s, out var m) && (m.From, m.To) == pair.Key);
                if (inside && run < 0)
                {
                    run = r;
                }
                else if (!inside && run >= 0)
                {
                    marks.Add(new MovedMark(pair.Key.From.ToString(), pair.Key.To.ToString(), run, r - 1, count, [.. pair.Select(m => (int)m.Segment.Value)]));
                    (run, count) = (-1, 0);
                }
            }
        }

        return marks;
    }

    private static SegmentMatrix MatrixOf(HeatmapInput input, Range columns) => new(
        [.. input.Columns.Take(columns).Select(c => c.Start)], [.. input.Columns.Take(columns).Select(c => c.Span)],
        [.. input.Values.Take(columns)]);

    private static MapSnapshot CurrentMap(HeatmapInput input)
    {
        var names = input.Nodes.ToDictionary(node => node.Id, node => node.Name);
        var leaders = input.Shards.Where(shard => names.ContainsKey(shard.Leader)).ToDictionary(shard => shard.Id, shard => shard.Leader);
        var shards = input.Map.Shards.Select(s => s with { PreferredLeader = leaders.GetValueOrDefault(s.Id, s.PreferredLeader) });
        return MapSnapshot.Of(input.Map with { Shards = [.. shards] }, node => names.GetValueOrDefault(node) ?? node.ToString());
    }

    // A server keeps its row when its address changes, and a replacement under the same name takes the row over.
    private void IndexNodes(IReadOnlyList<NodeRow> members)
    {
        foreach (var member in members)
        {
            nodeById[member.Id] = nodeByName[member.Name] = nodeNames.Count;
            nodeNames.Add(member.Name);
        }

        foreach (var shard in Past.Placements.Concat(Ahead.Placements).Where(shard => !shard.Leader.IsNone))
        {
            if (!nodeById.TryGetValue(shard.Leader, out var index) && !nodeByName.TryGetValue(shard.LeaderName, out index))
            {
                index = nodeNames.Count;
                nodeNames.Add(shard.LeaderName);
            }

            nodeById[shard.Leader] = lastLeaders[shard.Id.Value] = index;
            nodeByName.TryAdd(shard.LeaderName, index);
        }
    }
}
