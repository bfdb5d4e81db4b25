using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>Turns a node's counts into rates of all segments for which the node speaks.</summary>
internal static class ReportSlice
{
    private static readonly LoadMetric[] LeaderMetrics = [LoadMetric.Cpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut];

    /// <summary>
    /// The slice of a report. Counts become rates per real second, whatever the pace of model time: that is what the node felt.
    /// A segment of a shard that the node leads (or follows) and that the report does not list is a true zero; one of which no node speaks stays a gap.
    /// </summary>
    /// <param name="report">A checked report.</param>
    /// <param name="owned">The segments that the node's replicas hold, by the map in force.</param>
    /// <param name="from">Start of the bucket, model time.</param>
    /// <param name="to">Its end.</param>
    /// <param name="levels">Last known keys and bytes per segment; kept up to date here, since a report names a level only when it may have changed.</param>
    public static LoadSlice Of(LoadReport report, OwnedSegments owned, DateTimeOffset from, DateTimeOffset to, SegmentLevels levels)
    {
        var slice = new LoadSlice(from, to);
        var (leads, follows) = Roles(report, owned);
        var countsCommands = report.Polled is null;
        foreach (var metric in LeaderMetrics.Where(m => countsCommands || m is not (LoadMetric.Reads or LoadMetric.Writes)))
        {
            leads.ForEach(i => slice.Add(metric, i, 0, covers: true));
        }

        follows.ForEach(i => slice.Add(LoadMetric.FollowerCpu, i, 0, covers: true));

        var seconds = report.BucketMs / 1000.0;
        foreach (var load in report.Segments)
        {
            AddCounts(slice, load, seconds, countsCommands);
            if (load.Keys >= 0)
            {
                levels.Set(load.Segment, load.Keys, Math.Max(0, load.DataBytes));
            }
        }

        foreach (var i in leads)
        {
            if (levels.TryGet(i, out var keys, out var bytes))
            {
                slice.Add(LoadMetric.Keys, i, keys, covers: true);
                slice.Add(LoadMetric.DataBytes, i, bytes, covers: true);
            }
        }

        return slice;
    }

    private static void AddCounts(LoadSlice slice, SegmentLoad load, double seconds, bool countsCommands)
    {
        var i = load.Segment.Value;

        // A count without leadership happens in the bucket of a change: the load was real, the rest of the bucket is another node's to report.
        var served = load.Keys >= 0;
        slice.Add(LoadMetric.Cpu, i, load.CpuMicros / 1000.0 / seconds, served);
        if (countsCommands)
        {
            slice.Add(LoadMetric.Reads, i, load.Reads / seconds, served);
            slice.Add(LoadMetric.Writes, i, load.Writes / seconds, served);
        }

        slice.Add(LoadMetric.BytesIn, i, load.BytesIn / seconds, served);
        slice.Add(LoadMetric.BytesOut, i, load.BytesOut / seconds, served);
        if (load.FollowerCpuMicros > 0)
        {
            slice.Add(LoadMetric.FollowerCpu, i, load.FollowerCpuMicros / 1000.0 / seconds, covers: true);
        }
    }

    private static (List<int> Leads, List<int> Follows) Roles(LoadReport report, OwnedSegments owned)
    {
        var (leads, follows) = (new List<int>(), new List<int>());
        foreach (var replica in report.Status.Replicas.DistinctBy(r => r.Shard))
        {
            (FleetNode.Leads(replica) ? leads : follows).AddRange(
                report.Polled is { Gaps: { Count: > 0 } gaps } ? owned.Of(replica.Shard).Except(gaps.Select(s => (int)s.Value)) : owned.Of(replica.Shard));
        }

        return (leads, follows);
    }
}
