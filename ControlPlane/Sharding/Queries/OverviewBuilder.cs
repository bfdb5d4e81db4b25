using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>Builds the Overview from snapshots.</summary>
internal static class OverviewBuilder
{
    private static readonly TimeSpan StripPast = TimeSpan.FromHours(12);
    private static readonly TimeSpan StripStep = TimeSpan.FromMinutes(20);

    /// <summary>The overview.</summary>
    /// <param name="past">The leader's CPU of the last day, columns of 5 min.</param>
    public static Overview Build(
        FleetState state, MapTimeline maps, LiveLoad? live, ScoreBoard? board, ScoreBoard? after, double? skill, SegmentMatrix past,
        IReadOnlyList<NeedsYou> needs)
    {
        var reads = Total(live, LoadMetric.Reads);
        var writes = Total(live, LoadMetric.Writes);
        var predicted = board is { Reactive: null } ? board : null;
        var busiest = predicted is null ? null : NodeRows.Of(state, predicted, null, predicted.ComfortZone).Where(n => double.IsFinite(n.Dimensions[0].Peak)).MaxBy(n => n.Dimensions[0].Peak);
        var peak = busiest?.Dimensions[0];
        return new Overview(
            Balance(predicted), Balance(predicted is null ? null : after), busiest?.Name ?? "",
            peak?.Peak ?? double.NaN, peak?.PeakAt, reads + writes, reads + writes > 0 ? reads / (reads + writes) : double.NaN,
            Total(live, LoadMetric.BytesOut), live?.ClientP99Ms ?? double.NaN, skill ?? double.NaN, Fleet(predicted, past),
            Strips(maps, board, predicted, past), needs);
    }

    /// <summary>Highest load of a node ÷ highest mean load of all nodes.</summary>
    private static double Balance(ScoreBoard? board)
    {
        if (board?.Nodes.Where((_, i) => board.Members[i].TakesLoad).ToList() is not [_, ..] nodes)
        {
            return double.NaN;
        }

        var mean = Enumerable.Range(0, board.Field.StepCount).Max(k => nodes.Average(n => n.PerStep[k]));
        return mean > 0 ? nodes.Max(n => n.Peak) / mean : double.NaN;
    }

    private static LoadSeries Fleet(ScoreBoard? predicted, SegmentMatrix past)
    {
        var measured = past.Values.Select(Known).ToList();
        if (predicted is null)
        {
            return new LoadSeries("mcore", past.Starts, measured, [], [], [], []);
        }

        var sum = new LoadSum(predicted.Field);
        for (var i = 0; i < predicted.Field.SegmentCount; i++)
        {
            sum.Add(LoadRole.Lead, i);
        }

        var steps = Enumerable.Range(0, predicted.Field.StepCount).ToList();
        return new LoadSeries(
            "mcore", past.Starts, measured, predicted.Field.Starts, steps.ConvertAll(k => Math.Max(0, sum.Mean(k) - (LoadSum.Quantile90 * sum.Sd(k)))),
            steps.ConvertAll(sum.Mean), steps.ConvertAll(k => sum.Mean(k) + (LoadSum.Quantile90 * sum.Sd(k))));
    }

    private static ShardStrips Strips(MapTimeline maps, ScoreBoard? board, ScoreBoard? predicted, SegmentMatrix past)
    {
        var scores = (predicted?.Shards ?? []).ToDictionary(s => s.Shard, s => s.PerStep);
        IReadOnlyList<DateTimeOffset> starts = predicted?.Field.Starts ?? [];
        return Strips(
            maps, maps.Latest, board?.ThresholdMillicores ?? double.NaN, past, starts,
            shard => scores.TryGetValue(shard, out var steps) ? steps : Enumerable.Repeat(double.NaN, starts.Count));
    }

    /// <summary>Shards over time: the past half day under the maps of that time, then what was forecast.</summary>
    /// <param name="current">The map at the time of the overview.</param>
    /// <param name="ahead">A shard's forecast load in millicores, with one value for each of <paramref name="starts"/>.</param>
    internal static ShardStrips Strips(
        MapTimeline maps, MapSnapshot current, double threshold, SegmentMatrix past, IReadOnlyList<DateTimeOffset> starts,
        Func<ShardId, IEnumerable<double>> ahead)
    {
        var older = past.Starts.Count(start => start <= past.Starts[^1] - StripPast);
        var shown = new SegmentMatrix([.. past.Starts.Skip(older)], [.. past.Spans.Skip(older)], [.. past.Values.Skip(older)]);
        var period = MapPeriod.Covering(maps, shown);
        var shards = current.Shards.Concat(period.Placements.Reverse()).DistinctBy(shard => shard.Id).OrderBy(shard => shard.Id).ToList();
        var rowOf = shards.Index().ToDictionary(row => row.Item.Id, row => row.Index);
        var sums = OwnedLoad.Sum(period, shown, shards.Count, shard => rowOf[shard.Id], ..);
        var steps = Enumerable.Range(0, sums.Length).GroupBy(c => shown.Starts[c].UtcTicks / StripStep.Ticks).ToList();
        var rows = shards.Select((shard, row) => steps.Select(step => Mean(step, row)).Concat(ahead(shard.Id)));
        return new ShardStrips(
            [.. steps.Select(step => shown.Starts[step.First()]), .. starts], steps.Count, shards.ConvertAll(shard => shard.Id),
            [.. rows.Select(row => row.Select(load => load / threshold).ToList())])
        {
            MapAssumed = steps.ConvertAll(step => step.Any(c => maps.IsAssumed(shown, c))),
            Leaders = shards.ConvertAll(shard => shard.LeaderName),
        };

        double Mean(IEnumerable<int> columns, int row) =>
            columns.Select(c => (double)sums[c][row]).Where(double.IsFinite).DefaultIfEmpty(double.NaN).Average();
    }

    /// <summary>Sum of what is known; NaN where nothing is.</summary>
    internal static double Known(float[] column)
    {
        double sum = 0;
        var any = false;
        foreach (var value in column)
        {
            if (!float.IsNaN(value))
            {
                sum += value;
                any = true;
            }
        }

        return any ? sum : double.NaN;
    }

    private static double Total(LiveLoad? live, LoadMetric metric) => live is null ? 0 : live.Now(metric).Where(v => !float.IsNaN(v)).Sum(v => (double)v);
}
