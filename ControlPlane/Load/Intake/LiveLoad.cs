using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>
/// The load of the last moments (a moving mean over <see cref="IntakeOptions.LiveSeconds"/> real seconds), hot keys and the measured cost of
/// operations. Safe for concurrent use.
/// </summary>
internal sealed class LiveLoad(int segments, IntakeOptions options, TimeProvider realTime)
{
    private const double MinMeasuredRequests = 10_000;

    /// <summary>How many times faster <see cref="LatestCpu"/> follows the reports than the other means.</summary>
    private const double LatestSpeed = 5;

    private static readonly TimeSpan LatencyValidFor = TimeSpan.FromMinutes(1);

    private readonly Lock gate = new();
    private readonly Dictionary<LoadMetric, float[]> rates = [];
    private readonly float[] scanned = [.. Enumerable.Repeat(float.NaN, segments)];
    private readonly float[] latestCpu = [.. Enumerable.Repeat(float.NaN, segments)];
    private readonly float[] latestWrites = new float[segments];
    private readonly HotKeySketch?[] hotKeys = new HotKeySketch?[segments];
    private readonly SampleRecorder samples = new(options.LiveSeconds);
    private readonly OperationCost cost = new(segments);
    private readonly Dictionary<NodeId, LiveNode> nodes = [];
    private readonly SaturationMark[] marks = new SaturationMark[segments];

    // Per segment, the weight of its leader's latest report.
    private readonly double[] weights = new double[segments];
    private double p99Micros;
    private long servedAt;
    private (double Requests, double CpuMicros) total;

    /// <summary>Last known keys and bytes.</summary>
    public SegmentLevels Levels { get; } = new(segments);

    /// <summary>Number of segments.</summary>
    public int Segments => segments;

    /// <summary>Real seconds that the present load is a mean over.</summary>
    public double Seconds => options.LiveSeconds;

    /// <summary>What operations of a segment cost, by the regression over all reports.</summary>
    public OperationPrices PricesOf(SegmentId segment)
    {
        lock (gate)
        {
            return cost.PricesOf(segment.Value);
        }
    }

    /// <summary>The 99th percentile of service time, ms: of the segments' own, weighted by their operations. NaN if nothing was served in the last minute.</summary>
    public double ClientP99Ms
    {
        get
        {
            lock (gate)
            {
                return HasLatency ? p99Micros / 1000 : double.NaN;
            }
        }
    }

    /// <summary>Costs of operations, µs.</summary>
    public (double Read, double Write, double Follow) Cost
    {
        get
        {
            lock (gate)
            {
                return cost.Current();
            }
        }
    }

    /// <summary><see cref="Cost"/>, or null while too few requests were measured to rely on it.</summary>
    public (double Read, double Write, double Follow)? MeasuredCost
    {
        get
        {
            lock (gate)
            {
                return total.Requests >= MinMeasuredRequests && cost.IsMeasured ? cost.Current() : null;
            }
        }
    }

    /// <summary>Requests of all reports so far, and what they cost the leaders.</summary>
    public (double Requests, double CpuMicros) Total
    {
        get
        {
            lock (gate)
            {
                return total;
            }
        }
    }

    private bool HasLatency => p99Micros > 0 && realTime.GetElapsedTime(servedAt) <= LatencyValidFor;

    /// <summary>Feeds a report to its node's <see cref="Saturation"/> detector, and returns whether the node is saturated.</summary>
    /// <param name="capacity">The node's CPU capacity in millicores; 0 if it has no limit.</param>
    public bool DetectSaturation(LoadReport report, double capacity)
    {
        lock (gate)
        {
            return NodeOf(report).DetectSaturation(report, capacity);
        }
    }

    /// <summary>Per segment, whether its latest report came from a saturated leader. Its load is then a lower bound.</summary>
    public bool[] Saturated()
    {
        lock (gate)
        {
            return Array.ConvertAll(marks, mark => mark.IsSet);
        }
    }

    /// <summary>Per segment, its <see cref="OperationCost.BatchingGain"/>; 1 unless its leader is saturated.</summary>
    public float[] BatchingGains()
    {
        lock (gate)
        {
            return [.. marks.Select((mark, s) => mark.IsSet ? cost.BatchingGain(s, Of(LoadMetric.Cpu)[s], TrafficOf(s)) : 1)];
        }
    }

    /// <summary>Per segment, <see cref="SaturationMark.IsRecent"/>.</summary>
    public bool[] RecentlySaturated()
    {
        lock (gate)
        {
            return Array.ConvertAll(marks, mark => mark.IsRecent);
        }
    }

    /// <summary>Whether the node was saturated at its latest report.</summary>
    public bool IsSaturated(NodeId node)
    {
        lock (gate)
        {
            return nodes.GetValueOrDefault(node)?.IsSaturated == true;
        }
    }

    /// <summary>Takes a report that was turned into a slice.</summary>
    /// <param name="isSaturated">The result of <see cref="DetectSaturation"/> for this report.</param>
    public void Add(LoadReport report, LoadSlice slice, bool isSaturated = false)
    {
        lock (gate)
        {
            var weight = report.Polled?.IsResplit == true ? 1 : 1 - Math.Exp(-report.BucketMs / 1000.0 / options.LiveSeconds);
            var latestWeight = 1 - Math.Pow(1 - weight, LatestSpeed);
            samples.Add(report, latestWeight, latestCpu, Of(LoadMetric.FollowerCpu));
            MarkSegments(slice, isSaturated, report.BucketMs, weight);
            foreach (var (metric, values) in slice.Metrics.Where(m => m.Key != UnservedCpu.Metric))
            {
                var isLeaderRate = metric is not (LoadMetric.FollowerCpu or LoadMetric.Keys or LoadMetric.DataBytes);

                // A polled segment's size jumps when its slots are regrouped, and plans must not see a mean of both.
                var isPolledSize = report.Polled is not null && metric is LoadMetric.Keys or LoadMetric.DataBytes;
                AddRates(Of(metric), values, isPolledSize ? 1 : weight, isLeaderRate ? weights : null);
            }

            AddRates(latestCpu, slice.Metrics.GetValueOrDefault(LoadMetric.Cpu) ?? [], latestWeight, null);
            AddScanned(report, slice, weight);

            AddCost(report, slice);
            AddLatency(report, weight);
            NodeOf(report).Add(report, weight, isSaturated);
            foreach (var sample in report.Samples)
            {
                if (sample.Segment.Value < segments && sample.Key is { Length: > 0 } key)
                {
                    (hotKeys[sample.Segment.Value] ??= new HotKeySketch(options.HotKeys, options.HotKeySamples)).Add(key);
                }
            }
        }
    }

    /// <summary>Present rate (level for Keys and DataBytes) per segment; NaN where nothing was reported.</summary>
    public float[] Now(LoadMetric metric)
    {
        lock (gate)
        {
            return (float[])Of(metric).Clone();
        }
    }

    /// <summary>Each segment's CPU in the last few seconds; NaN where nothing was reported.</summary>
    public float[] LatestCpu()
    {
        lock (gate)
        {
            return (float[])latestCpu.Clone();
        }
    }

    /// <summary>The load of the last minutes; null before the first report.</summary>
    public LoadWindow? Window(double clockFactor)
    {
        lock (gate)
        {
            return samples.Window(latestCpu, Of(LoadMetric.FollowerCpu), clockFactor);
        }
    }

    /// <summary>Keys a second that scans walk in a segment, now; 0 where nothing was reported.</summary>
    public double ScannedNow(SegmentId segment)
    {
        lock (gate)
        {
            return scanned[segment.Value] is var rate && float.IsNaN(rate) ? 0 : rate;
        }
    }

    /// <summary>A node's own use, as a moving mean; null before its first report.</summary>
    public NodeUse? UseOf(NodeId node)
    {
        lock (gate)
        {
            return nodes.GetValueOrDefault(node)?.Use;
        }
    }

    /// <inheritdoc cref="MemberLoad.LatestMillicores"/>
    public double LatestOf(NodeId node)
    {
        lock (gate)
        {
            return nodes.GetValueOrDefault(node)?.LatestMillicores ?? double.NaN;
        }
    }

    /// <summary>What a node's process uses beside its segments as a rule, mcore; 0 while unknown.</summary>
    public (double Millicores, double Standing) BaseOf(NodeId node)
    {
        lock (gate)
        {
            return nodes.GetValueOrDefault(node)?.Base ?? default;
        }
    }

    /// <summary>The hottest keys of a segment.</summary>
    public IReadOnlyList<HotKey> HotKeys(SegmentId segment, int count)
    {
        lock (gate)
        {
            return hotKeys[segment.Value]?.Top(count) ?? [];
        }
    }

    private static void AddRates(float[] means, Dictionary<int, SegmentRate> values, double weight, double[]? ownWeights)
    {
        foreach (var (segment, (rate, covers)) in values)
        {
            if (covers)
            {
                AddRate(ref means[segment], rate, ownWeights?[segment] ?? weight);
            }
        }
    }

    private static void AddRate(ref float mean, float rate, double weight) => mean = float.IsNaN(mean) ? rate : mean + (float)(weight * (rate - mean));

    private void MarkSegments(LoadSlice slice, bool isSaturated, int reportMs, double weight)
    {
        foreach (var (segment, (_, covers)) in slice.Metrics.GetValueOrDefault(LoadMetric.Cpu) ?? [])
        {
            if (covers)
            {
                if (isSaturated && !marks[segment].IsSet)
                {
                    cost.Saturated(segment, Of(LoadMetric.Cpu)[segment], TrafficOf(segment));
                }

                weights[segment] = marks[segment].Update(isSaturated, reportMs, weight);
            }
        }
    }

    // Of all segments that the node serves: one that the report does not list was not scanned.
    private void AddScanned(LoadReport report, LoadSlice slice, double weight)
    {
        var walked = new Dictionary<int, float>();
        foreach (var load in report.Segments.Where(l => l.ScannedKeys > 0))
        {
            walked[load.Segment.Value] = load.ScannedKeys * 1000f / report.BucketMs;
        }

        foreach (var (segment, (_, covers)) in slice.Metrics.GetValueOrDefault(LoadMetric.Cpu) ?? [])
        {
            if (covers)
            {
                AddRate(ref scanned[segment], walked.GetValueOrDefault(segment), weight);
            }
        }
    }

    private void AddCost(LoadReport report, LoadSlice slice)
    {
        var (read, written, micros) = (report.Segments.Sum(s => s.Reads), report.Segments.Sum(s => s.Writes), report.Segments.Sum(s => s.CpuMicros));
        if (report.Polled is { } polled)
        {
            AddPolledCost(report, polled.Commands, micros);
            return;
        }

        total = (total.Requests + read + written, total.CpuMicros + micros);
        cost.Add(report.Segments);

        // Over all segments that it follows: those that happen to be written in one report have more writes than usual.
        AddRates(latestWrites, slice.Metrics.GetValueOrDefault(LoadMetric.Writes) ?? [], 1, null);
        var followed = slice.Metrics.GetValueOrDefault(LoadMetric.FollowerCpu)?.Keys.Sum(segment => latestWrites[segment]) ?? 0;
        if (followed > 0)
        {
            cost.AddFollower(followed * report.BucketMs / 1000.0, report.Segments.Sum(load => load.FollowerCpuMicros));
        }
    }

    private void AddPolledCost(LoadReport report, long commands, long micros)
    {
        if (micros > 0 && report.Polled!.Gaps.Count == 0)
        {
            total = (total.Requests + commands, total.CpuMicros + micros);
            cost.AddMixed(commands, micros);
        }
        else if (report.Segments.Sum(s => s.FollowerCpuMicros) is > 0 and var followed)
        {
            cost.AddFollower(commands, followed);
        }
    }

    private LiveNode NodeOf(LoadReport report) => CollectionsMarshal.GetValueRefOrAddDefault(nodes, report.Node, out _) ??= new(realTime);

    private void AddLatency(LoadReport report, double weight)
    {
        double operations = 0, sum = 0;
        foreach (var load in report.Segments)
        {
            operations += load.Reads + load.Writes;
            sum += (load.Reads + load.Writes) * (double)load.LatencyP99Micros;
        }

        if (operations > 0)
        {
            p99Micros = HasLatency ? p99Micros + (weight * ((sum / operations) - p99Micros)) : sum / operations;
            servedAt = realTime.GetTimestamp();
        }
    }

    private float TrafficOf(int segment) => Of(LoadMetric.BytesIn)[segment] + Of(LoadMetric.BytesOut)[segment];

    private float[] Of(LoadMetric metric)
    {
        if (!rates.TryGetValue(metric, out var means))
        {
            means = rates[metric] = new float[segments];
            Array.Fill(means, float.NaN);
        }

        return means;
    }
}
