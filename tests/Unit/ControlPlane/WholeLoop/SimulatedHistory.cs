using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>The history of a simulated fleet, as an import leaves it: no node is saturated in it.</summary>
internal static class SimulatedHistory
{
    public const int FrameSeconds = 300;

    private const int RequestBytes = 40;

    /// <summary>Five-minute and hourly frames of [from, to).</summary>
    /// <param name="ratesAt">The requests per second of each segment, given the middle of a frame.</param>
    public static List<FrameRow> Of(Func<DateTimeOffset, double[]> ratesAt, DateTimeOffset from, DateTimeOffset to, bool hasFollowers)
    {
        var frames = new Dictionary<(HistoryTier Tier, LoadMetric Metric, long Start), MetricFrame>();
        var perRequest = PerRequest(hasFollowers);
        for (var at = from; at < to; at = at.AddSeconds(FrameSeconds))
        {
            var rates = ratesAt(at.AddSeconds(FrameSeconds / 2));

            // Only CPU is learned from all days. The other metrics are derived from their ratio to it on the last day.
            foreach (var (metric, amount) in perRequest.Where(p => p.Metric == LoadMetric.Cpu || at >= to.AddHours(-25)))
            {
                var frame = frames[(HistoryTier.FiveMinutes, metric, at.ToUnixTimeSeconds())] = new MetricFrame(rates.Length);
                for (var segment = 0; segment < rates.Length; segment++)
                {
                    frame.Add(segment, rates[segment] * amount, FrameSeconds, covers: true);
                }

                var hour = (HistoryTier.Hour, metric, HistoryTier.Hour.StartOf(at.ToUnixTimeSeconds()));
                (frames.GetValueOrDefault(hour) ?? (frames[hour] = new MetricFrame(rates.Length))).Add(frame);
            }
        }

        return [.. frames.Select(f => new FrameRow
        {
            Tier = (byte)f.Key.Tier, Metric = (byte)f.Key.Metric, Start = f.Key.Start, Source = 1, Data = f.Value.Encode(f.Key.Metric),
        })];
    }

    private static (LoadMetric Metric, double Amount)[] PerRequest(bool hasFollowers)
    {
        var (writes, value) = (SimulatedLoad.Requests.WriteShare, SimulatedLoad.Requests.ValueBytes);
        (LoadMetric, double)[] following = hasFollowers ? [(LoadMetric.FollowerCpu, writes * SimulatedLoad.Cost.Follow / 1000)] : [];
        return
        [
            (LoadMetric.Cpu, SimulatedLoad.MicrosPerRequest(1) / 1000), (LoadMetric.Reads, 1 - writes), (LoadMetric.Writes, writes),
            (LoadMetric.BytesIn, RequestBytes + (writes * value)), (LoadMetric.BytesOut, (1 - writes) * value), .. following,
        ];
    }
}
