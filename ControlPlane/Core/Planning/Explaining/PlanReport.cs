using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>What a plan changes, in numbers.</summary>
internal static class PlanReport
{
    /// <summary>The plan's figures.</summary>
    /// <param name="starts">When its moves and transfers begin.</param>
    public static PlanFigures Figures(PlanningInput input, PlanningOptions options, PlanSearch search, IReadOnlyList<DateTimeOffset> starts)
    {
        var layout = search.Layout;
        double Minutes(IEnumerable<Limited> all, bool after) => all.Sum(l => l.MinutesOver(k => after ? l.Sum.Score(k) : l.Before[k]));
        var crosses = CrossesAt(input, layout);
        DateTimeOffset? latest = null, suggested = null;
        if (search.Moves.Count + search.Transfers.Count > 0)
        {
            latest = input.Now;
            if (crosses is { } at && at.AddSeconds(-PlanTimetable.DurationReserve * PlanTimetable.DurationOf(input, options, search).TotalSeconds) is var start && start > input.Now)
            {
                latest = start;
            }

            suggested = starts.Count > 0 ? starts.Min() : input.Now;
        }

        return new PlanFigures(
            search.Moves.Count, search.Bytes, Balance(input, layout, after: false), Balance(input, layout, after: true),
            Minutes(layout.Shards, false), Minutes(layout.Shards, true), Minutes(layout.Nodes, false), Minutes(layout.Nodes, true),
            Confidence(input, search), crosses, latest, suggested)
        {
            InheritedMinutes = Separation.InheritedMinutes(search),
        };
    }

    /// <summary>Minutes over a limit that the moves taken so far save, shards and nodes together.</summary>
    public static double GainMinutes(Layout layout) => layout.All.Sum(l => l.MinutesOver(k => l.Before[k]) - l.MinutesOver(l.Sum.Score));

    /// <summary>Steps that begin within the next hour.</summary>
    public static int SoonSteps(PlanningInput input) => input.Scores.Field.Starts.Count(s => s < input.Now.AddHours(1));

    /// <summary>What the moves taken so far leave above the limits in the steps that begin within the next hour, minutes × ratio.</summary>
    /// <param name="planned">False: what there would be without them.</param>
    public static double SoonLeft(PlanningInput input, Layout layout, bool planned = true)
    {
        var field = input.Scores.Field;
        var soon = SoonSteps(input);
        double left = 0;
        foreach (var limited in layout.All)
        {
            for (var k = 0; k < soon; k++)
            {
                left += limited.IsJudged(k) ? field.SpanMinutes[k] * Math.Max(0, ((planned ? limited.Scores[k] : limited.Before[k]) / limited.Limit) - 1) : 0;
            }
        }

        return left;
    }

    /// <summary>Peaks of all shards.</summary>
    public static IReadOnlyList<ShardEffect> Shards(Layout layout) =>
        [.. layout.Shards.Select((s, i) => new ShardEffect(layout.Map.Shards[i].Id, s.Before.Max(), s.Sum.Scores().Max()))];

    /// <summary>Peaks of all nodes as a ratio of their capacity.</summary>
    public static IReadOnlyList<NodeRatioEffect> Nodes(PlanningInput input, Layout layout) =>
        [.. layout.Members.Select((n, i) =>
        {
            double capacity = input.Scores.Members[i].Member.Capacity.CpuMillicores;
            return new NodeRatioEffect(
                input.Scores.Members[i].Member.Id, capacity > 0 ? n.Before.Max() / capacity : double.NaN, capacity > 0 ? n.Sum.Scores().Max() / capacity : double.NaN);
        })];

    /// <summary>When the first limit is passed by anyone whom the plan relieves; without a plan, by anyone. Null: nobody passes one.</summary>
    public static DateTimeOffset? CrossesAt(PlanningInput input, Layout layout)
    {
        var field = input.Scores.Field;
        var anyone = layout.All.Any(l => l.Triggered && l.MinutesOver(l.Sum.Score) < l.MinutesOver(k => l.Before[k]));
        for (var k = 0; k < field.StepCount; k++)
        {
            if (layout.All.Any(l => l.Before[k] > l.Limit && (!anyone || l.Sum.Score(k) <= l.Limit)))
            {
                return field.Starts[k];
            }
        }

        return null;
    }

    // Highest use of a node ÷ highest mean use of all: moves hardly change the second, so whatever lowers the highest peak lowers this.
    private static double Balance(PlanningInput input, Layout layout, bool after) =>
        Utilisation(input, layout, after) is { Mean: > 0 } use ? use.Peak / use.Mean : double.NaN;

    /// <summary>The highest CPU utilisation of any node, and of the nodes' average; NaN if no node has a capacity.</summary>
    public static (double Peak, double Mean) Utilisation(PlanningInput input, Layout layout, bool after)
    {
        var nodes = layout.Members.Select((n, i) => (Node: n, Capacity: (double)input.Scores.Members[i].Member.Capacity.CpuMillicores))
            .Where((n, i) => double.IsFinite(n.Node.Limit) && input.Scores.Members[i].TakesLoad).ToArray();
        if (nodes.Length == 0)
        {
            return (double.NaN, double.NaN);
        }

        double[][] ratios = [.. Enumerable.Range(0, input.Scores.Field.StepCount).Select(k => nodes.Select(n => (after ? n.Node.Sum.Score(k) : n.Node.Before[k]) / n.Capacity).ToArray())];
        return (ratios.Max(step => step.Max()), ratios.Max(step => step.Average()));
    }

    // How far the scores of those that the plan relieves can be trusted, by what they carry; of all shards when it relieves nobody.
    private static double Confidence(PlanningInput input, PlanSearch search)
    {
        var board = input.Scores;
        double sum = 0, weight = 0;
        var sources = search.Moves.Select(m => m.From).Concat(search.Transfers.Select(t => t.Shard)).ToHashSet();
        for (var i = 0; i < board.Shards.Count; i++)
        {
            if (sources.Count == 0 || sources.Contains(i))
            {
                sum += board.Shards[i].Confidence * (board.Shards[i].Peak + 1e-9);
                weight += board.Shards[i].Peak + 1e-9;
            }
        }

        return weight > 0 ? sum / weight : 0;
    }
}
