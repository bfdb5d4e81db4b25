using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>Merges our nodes' reports into what a poll of a primary gives, with segments for slots. Not safe for concurrent use.</summary>
internal sealed class ReportIntervals
{
    /// <summary>An older report is from a backlog. That begins with a node's start or an outage, and so gives a wrong baseline.</summary>
    private const int MaxAgeMs = 10_000;

    private readonly Dictionary<NodeId, List<LoadReport>> pending = [];

    /// <summary>Returns the merged report if this one ends an interval.</summary>
    public LoadReport? Add(LoadReport report, ShardMap map)
    {
        var reports = pending[report.Node] = [.. pending.GetValueOrDefault(report.Node, []).TakeLast(LoadReport.PerInterval - 1), report];
        if (!report.EndsInterval() || report.SentUnixMs - report.BucketUnixMs - report.BucketMs > MaxAgeMs)
        {
            return null;
        }

        // A shard that was led here for a part of the interval has only a part of its load in these reports.
        pending.Remove(report.Node);
        var led = reports.SelectMany(r => r.Status.Replicas.Where(FleetNode.Leads)).CountBy(replica => replica.Shard)
            .Where(shard => shard.Value == reports.Count).Select(shard => shard.Key).ToHashSet();
        var micros = reports.SelectMany(r => r.Segments).AggregateBy(s => (int)s.Segment.Value, 0.0, (sum, s) => sum + s.CpuMicros)
            .ToDictionary();
        var milliseconds = reports.Sum(r => r.BucketMs);
        var loads = Enumerable.Range(0, map.SegmentCount).Where(segment => led.Contains(map.Owners[segment]))
            .Select(segment => new SlotLoad(segment, micros.GetValueOrDefault(segment) / milliseconds, 1, 0, false, false));
        return report with
        {
            BucketUnixMs = report.BucketUnixMs + report.BucketMs - milliseconds,
            BucketMs = milliseconds,
            Polled = new PolledLoad(0, new HashSet<SegmentId>()) { Slots = [.. loads] },
        };
    }
}
