using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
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
        FleetState state, LiveLoad? live, ScoreBoard? board, ScoreBoard? after, double? skill, SegmentMatrix past, IReadOnlyList<NeedsYou> needs)
    {
        var reads = Total(live, LoadMetric.Reads);
        var writes = Total(live, LoadMetric.Writes);
        var predicted = board is { Reactive: null } ? board : null;
        var busiest = predicted is null ? null : NodeRows.Of(state, predicted, null, predicted.ComfortZone).Where(n => double.IsFinite(n.Dimensions[0].Peak)).MaxBy(n => n.Dimensions[0].Peak);
        var peak = busiest?.Dimensions[0];
        return new Overview(
            Balance(predicted), Balance(predicted is null ? null : after), busiest?.Name ?? "",
            peak?.Peak ?? double.NaN, peak?.PeakAt, reads + writes, reads + writes > 0 ? reads / (reads + writes) : double.NaN,
            Total(live, LoadMetric.BytesOut), live?.ClientP99Ms ?? double.NaN, skill ?? double.NaN, Fleet(predicted, past), Strips(state, board, predicted, past), needs);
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

    private static ShardStrips Strips(FleetState state, ScoreBoard? board, ScoreBoard? predicted, SegmentMatrix past)
    {
        var scores = (predicted?.Shards ?? []).ToDictionary(s => s.Shard, s => s.PerStep);
        IReadOnlyList<DateTimeOffset> starts = predicted?.Field.Starts ?? [];
        return Strips(
            state.Map, board?.ThresholdMillicores ?? double.NaN, past, starts,
            (shard, shards) => scores.TryGetValue(shards[shard], out var steps) ? steps : Enumerable.Repeat(double.NaN, starts.Count));
    }

    /// <summary>Shards over time: the past half day by the owners of the map, then what was forecast.</summary>
    /// <param name="ahead">Forecast load of the shard at a place of the list, mcore, one value for each of <paramref name="starts"/>.</param>
    internal static ShardStrips Strips(
        ShardMap map, double threshold, SegmentMatrix past, IReadOnlyList<DateTimeOffset> starts, Func<int, List<ShardId>, IEnumerable<double>> ahead)
    {
        var shards = map.Shards.Select(s => s.Id).ToList();
        var from = past.Starts.Count == 0 ? default : past.Starts[^1] - StripPast;
        var columns = past.Starts.Select((start, c) => (Start: start, Column: c)).Where(x => x.Start > from).GroupBy(x => x.Start.UtcTicks / StripStep.Ticks).ToList();
        var measured = columns.ConvertAll(column => ByShard(map, shards, column.Select(x => past.Values[x.Column])));
        var rows = shards.Select((_, i) => (IReadOnlyList<double>)[.. measured.Select(m => m[i] / threshold), .. ahead(i, shards).Select(v => v / threshold)]);
        return new ShardStrips([.. columns.Select(c => c.First().Start), .. starts], columns.Count, shards, [.. rows]);
    }

    /// <summary>Mean load of each shard over some columns of segments; NaN where nothing was measured.</summary>
    internal static double[] ByShard(ShardMap map, List<ShardId> shards, IEnumerable<float[]> columns)
    {
        var places = shards.Select((shard, i) => (shard, i)).ToDictionary(x => x.shard, x => x.i);
        var (sums, known) = (new double[shards.Count], new int[shards.Count]);
        foreach (var column in columns)
        {
            var seen = new bool[shards.Count];
            for (var segment = 0; segment < Math.Min(column.Length, map.SegmentCount); segment++)
            {
                if (!float.IsNaN(column[segment]) && places.TryGetValue(map.Owners[segment], out var place))
                {
                    sums[place] += column[segment];
                    seen[place] = true;
                }
            }

            for (var place = 0; place < seen.Length; place++)
            {
                known[place] += seen[place] ? 1 : 0;
            }
        }

        return [.. sums.Select((sum, place) => known[place] > 0 ? sum / known[place] : double.NaN)];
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
