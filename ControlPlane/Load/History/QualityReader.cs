using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>Reads kept forecasts and the history, and compares them. Safe for concurrent use.</summary>
internal sealed class QualityReader(ForecastStore forecasts, HistoryStore history) : IQualityReader
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Fine = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    public async Task<QualityReport> QualityAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, IReadOnlyList<int>? scope, CancellationToken cancellation)
    {
        var leads = new List<LeadQuality>();
        foreach (var lead in new[] { 1, 24 })
        {
            var span = lead == 1 ? Fine : TimeSpan.FromHours(1);
            var tally = new QualityTally(history.SegmentCount);
            for (var day = from; day < to; day += Day)
            {
                // A day at a time: four weeks of a large cluster do not fit into memory.
                await AddAsync(tally, metric, lead, span, day, day + Day < to ? day + Day : to, cancellation);
            }

            leads.Add(new LeadQuality(lead, tally.Columns * span.TotalHours, tally.Over(scope), tally.Segments));
        }

        return new QualityReport(metric, from, to, leads);
    }

    private async Task AddAsync(QualityTally tally, LoadMetric metric, int lead, TimeSpan span, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation)
    {
        var kept = await forecasts.KeptAsync(metric, lead, from, to, cancellation);
        if (kept.Count == 0)
        {
            return;
        }

        // Steps of a forecast begin where it was made, so an hour's actual is the mean over its own twelve buckets.
        var actual = await history.ReadAsync(metric, kept[0].At - Day, kept[^1].At + span, Fine, cancellation);
        var at = actual.Starts.Select((start, k) => (start, k)).ToDictionary(p => p.start, p => p.k);
        foreach (var (moment, mean, low, high) in kept)
        {
            tally.Add(new ComparedColumn(mean, low, high, Mean(actual.Values, at, moment, span), Mean(actual.Values, at, moment - Day, span)));
        }
    }

    // Mean over a step's buckets that were measured; NaN where none was.
    private float[] Mean(IReadOnlyList<float[]> values, Dictionary<DateTimeOffset, int> at, DateTimeOffset start, TimeSpan span)
    {
        var sums = new double[history.SegmentCount];
        var counts = new int[history.SegmentCount];
        for (var moment = start; moment < start + span; moment += Fine)
        {
            if (!at.TryGetValue(moment, out var k))
            {
                continue;
            }

            for (var s = 0; s < sums.Length && s < values[k].Length; s++)
            {
                if (!float.IsNaN(values[k][s]))
                {
                    sums[s] += values[k][s];
                    counts[s]++;
                }
            }
        }

        return [.. sums.Select((sum, s) => counts[s] > 0 ? (float)(sum / counts[s]) : float.NaN)];
    }
}
