using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>A scenario's load as requests per second of each segment. The noise depends only on the time, so runs repeat exactly.</summary>
internal sealed class Workload(TenantLoad load, bool hasSlowNoise)
{
    private const int FrameSeconds = 300;
    private const int RequestBytes = 40;

    private static readonly DemoProfile Noise = new(Topology.Segments, Scenario.Zero, 0, 0, seed: 1);
    private static readonly double RequestsPerNode = Topology.NodeMillicores * 1000 / SimulatedLoad.MicrosPerRequest(1);

    /// <summary>Without noise.</summary>
    public double[] Expected(DateTimeOffset at)
    {
        var (rates, minute) = (new double[Topology.Segments], Scenario.MinuteOf(at));
        for (var tenant = 0; tenant < Topology.Tenants; tenant++)
        {
            rates[tenant] = load(tenant, minute) * RequestsPerNode;
        }

        return rates;
    }

    /// <summary>With the history's noise, and 4 % more that changes every 5 s and is partly common to all tenants.</summary>
    public double[] Offered(DateTimeOffset at) =>
        [.. FrameMean(at).Select((rate, segment) => rate * Noise.NoiseOf(segment, -at.ToUnixTimeSeconds() / 5))];

    /// <summary>Five-minute and hourly frames of [from, to), as an import leaves them: no node is saturated in them.</summary>
    public List<FrameRow> History(DateTimeOffset from, DateTimeOffset to, bool hasFollowers)
    {
        var frames = new Dictionary<(HistoryTier Tier, LoadMetric Metric, long Start), MetricFrame>();
        var perRequest = PerRequest(hasFollowers);
        for (var at = from; at < to; at = at.AddSeconds(FrameSeconds))
        {
            var rates = FrameMean(at.AddSeconds(FrameSeconds / 2));

            // Only CPU is learned from all days. The other metrics are derived from their ratio to it on the last day.
            foreach (var (metric, amount) in perRequest.Where(p => p.Metric == LoadMetric.Cpu || at >= to.AddHours(-25)))
            {
                var frame = frames[(HistoryTier.FiveMinutes, metric, at.ToUnixTimeSeconds())] = new MetricFrame(Topology.Segments);
                for (var segment = 0; segment < rates.Length; segment++)
                {
                    frame.Add(segment, rates[segment] * amount, FrameSeconds, covers: true);
                }

                var hour = (HistoryTier.Hour, metric, HistoryTier.Hour.StartOf(at.ToUnixTimeSeconds()));
                (frames.GetValueOrDefault(hour) ?? (frames[hour] = new MetricFrame(Topology.Segments))).Add(frame);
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

    // Each tenant's five-minute mean varies by 4 %. A tick of its own makes that independent of the other tenants.
    private double[] FrameMean(DateTimeOffset at)
    {
        if (!hasSlowNoise)
        {
            return Expected(at);
        }

        var frame = at.ToUnixTimeSeconds() / FrameSeconds;
        return [.. Expected(at).Select((rate, segment) => rate * Noise.NoiseOf(segment, (frame * Topology.Segments) + segment))];
    }
}
