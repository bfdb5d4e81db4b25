using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>Sums the CPU history of [begin, end) a day at a time: four weeks of a large cluster are half a gigabyte.</summary>
/// <param name="events">Events whose effect is taken out first.</param>
internal sealed class LoadScan(HistoryStore history, DateTimeOffset begin, DateTimeOffset end, IReadOnlyList<FleetEvent> events)
{
    /// <summary>For each scope, the load of its segments per bucket, see <see cref="EventColumns.Total"/>.</summary>
    public async Task<float[][]> TotalsAsync(IReadOnlyList<IReadOnlyList<SegmentId>?> scopes, CancellationToken cancellation)
    {
        List<float>[] totals = [.. scopes.Select(_ => new List<float>())];
        for (var at = begin; at < end && scopes.Count > 0; at = Next(at))
        {
            var day = await ReadAsync(at, cancellation);
            foreach (var (total, scope) in totals.Zip(scopes))
            {
                total.AddRange(EventColumns.Total(day, scope));
            }
        }

        return Array.ConvertAll(totals, total => total.ToArray());
    }

    /// <summary>The segments with the most load, the busiest first.</summary>
    public async Task<IReadOnlyList<SegmentId>> BusiestAsync(int count, CancellationToken cancellation)
    {
        var loads = await MeansAsync(cancellation) ?? [];
        var loaded = Enumerable.Range(0, loads.Length).Where(s => loads[s] > 0);
        return [.. loaded.OrderByDescending(s => loads[s]).Take(count).Select(s => new SegmentId((ushort)s))];
    }

    /// <summary>The mean load of each segment; null if nothing was measured.</summary>
    public async Task<double[]?> MeansAsync(CancellationToken cancellation)
    {
        var (loads, measured) = (new double[history.SegmentCount], 0);
        for (var at = begin; at < end; at = Next(at))
        {
            foreach (var column in (await ReadAsync(at, cancellation)).Where(column => Array.Exists(column, float.IsFinite)))
            {
                Add(column, loads);
                measured++;
            }
        }

        return measured == 0 ? null : Array.ConvertAll(loads, load => load / measured);
    }

    private static void Add(float[] column, double[] loads)
    {
        for (var s = 0; s < loads.Length; s++)
        {
            loads[s] += float.IsNaN(column[s]) ? 0 : column[s];
        }
    }

    // Midnight UTC, which no frame spans.
    private DateTimeOffset Next(DateTimeOffset at) =>
        new(Math.Min(end.UtcTicks, ((at.UtcTicks / TimeSpan.TicksPerDay) + 1) * TimeSpan.TicksPerDay), TimeSpan.Zero);

    private async Task<IReadOnlyList<float[]>> ReadAsync(DateTimeOffset at, CancellationToken cancellation)
    {
        var day = await history.ReadDemandAsync(at, Next(at), ForecastInput.Bucket, cancellation);
        return EventColumns.Quiet(day.Values, at, ForecastInput.Bucket, events);
    }
}
