using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>An import's stored, unscaled load, summed over all segments.</summary>
/// <param name="Requests">Sums over the whole import.</param>
/// <param name="Cpu">Millicores by the start of each five-minute bucket, Unix seconds.</param>
internal sealed record ImportTotals(RequestTotals Requests, IReadOnlyDictionary<long, double> Cpu)
{
    /// <summary>Reads the frames of a source one at a time. Those with another number of segments are skipped.</summary>
    public static async Task<ImportTotals> ReadAsync(
        FrameTable table, long source, DateTimeOffset from, DateTimeOffset to, int segments, CancellationToken cancellation)
    {
        var frame = new MetricFrame(segments);
        var requests = new RequestTotals(
            await SumAsync(LoadMetric.Reads), await SumAsync(LoadMetric.Writes),
            await SumAsync(LoadMetric.Cpu), await SumAsync(LoadMetric.FollowerCpu));
        return new ImportTotals(requests, await SeriesAsync(HistoryTier.FiveMinutes, LoadMetric.Cpu));

        async Task<double> SumAsync(LoadMetric metric) => (await SeriesAsync(HistoryTier.Hour, metric)).Values.Sum();

        async Task<Dictionary<long, double>> SeriesAsync(HistoryTier tier, LoadMetric metric)
        {
            var series = new Dictionary<long, double>();
            await table.ScanAsync(tier, metric, tier.StartOf(from.ToUnixTimeSeconds()), to.ToUnixTimeSeconds() + 1, row =>
            {
                if (row.Source == source && frame.TryLoad(row.Data))
                {
                    series[row.Start] = frame.TotalRate();
                }
            }, cancellation);
            return series;
        }
    }
}

/// <summary>Sums of an import's hourly rates, in requests per second and millicores. Only their ratios have a meaning.</summary>
internal readonly record struct RequestTotals(double Reads, double Writes, double Cpu, double FollowerCpu);
