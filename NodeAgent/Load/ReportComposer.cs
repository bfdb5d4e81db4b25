using System.Collections.Immutable;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Load;

/// <summary>What one bucket is made of.</summary>
/// <param name="StartUnixMs">Start of the bucket, Unix milliseconds.</param>
/// <param name="LengthMs">Its real length, milliseconds, above 0.</param>
internal sealed record BucketInput(
    long StartUnixMs, int LengthMs, BucketTally Tally, ProcessTotals Before, ProcessTotals After, IReadOnlyList<SegmentHolding> Holdings,
    ImmutableArray<QuerySample> Samples)
{
    public IReadOnlyList<KeylessTally> Keyless { get; init; } = [];

    /// <summary>All CPU of the Raft loop and the store writer.</summary>
    public double WritePathMicros { get; init; }
}

/// <summary>
/// Makes load reports out of buckets: attributes the CPU, and names the segments on which something was counted or whose holdings have changed since they were
/// last reported. Now and then all holdings are reported, so that a lost report does not leave the control plane with an old figure. Decides only; one thread.
/// </summary>
internal sealed class ReportComposer(LoadOptions options, ulong boot)
{
    /// <summary>A bucket with no more of its CPU in work without a key, such as probes, still shows what an idle node uses.</summary>
    private const double QuietShare = 0.1;

    private readonly Dictionary<SegmentId, SegmentHolding> reported = [];
    private double idleMillicores = options.Attribution.IdleMillicores;
    private long sequence;

    /// <summary>The bucket as the rest of the node sees it, and the segments of its report.</summary>
    public (LoadView View, ImmutableArray<SegmentLoad> Segments) Close(BucketInput input)
    {
        var processMicros = Math.Max(0, input.After.CpuMicros - input.Before.CpuMicros);

        // A microsecond in a millisecond is a thousandth of a core.
        var isQuiet = input.Keyless.Sum(work => work.Micros) <= QuietShare * processMicros;
        var spare = Math.Max(0, processMicros - CpuAttribution.LeastServingMicros(input.Tally.Segments, options.Attribution));
        var idle = CpuAttribution.Idle(idleMillicores, input.Tally, spare / input.LengthMs, options.Attribution);
        idleMillicores = isQuiet ? idle : Math.Min(idle, idleMillicores);

        // Work without a key competes for the process's CPU as one more segment would.
        var others = input.Keyless.Select(work => new SegmentTally(default, work.Count, 0, 0, 0, work.Micros, 0, 0, 0, 0));
        var idleMicros = Math.Min(processMicros, idleMillicores * input.LengthMs);
        var upkeep = input.Keyless.Where(work => work.Name is NodeWork.Checkpoints or NodeWork.Migrations or NodeWork.Expiry);
        var served = CpuAttribution.WithWritePath(input.Tally.Segments, input.WritePathMicros - idleMicros - upkeep.Sum(work => work.Micros));
        var all = CpuAttribution.Distribute([.. served, .. others], processMicros, idleMicros, options.Attribution);
        var cpu = all[..input.Tally.Segments.Count];
        var keyless = input.Keyless.Zip(all[cpu.Length..], (work, own) => (work.Name, own.LeaderMicros));
        var seconds = input.LengthMs / 1000.0;
        var view = new LoadView(
            input.StartUnixMs,
            input.After.Since(input.Before, seconds),
            input.Tally.Segments.Sum(s => s.Commands) / seconds,
            input.Tally.LatencyP99Micros,
            Hottest(input.Tally.Segments, cpu, seconds))
        {
            KeylessMicros = keyless.Append((NodeWork.Raft, (long)idleMicros)).ToDictionary(),
        };
        return (view, Segments(input, cpu));
    }

    /// <summary>The report of a bucket. The sequence rises whether it arrives or not: what is missing there is a gap.</summary>
    public LoadReport Report(string clusterId, NodeId node, BucketInput input, ImmutableArray<SegmentLoad> segments, NodeStatus status) =>
        new(clusterId, node, boot, ++sequence, input.StartUnixMs, input.LengthMs, segments, input.Samples, status);

    private ImmutableArray<SegmentLoad> Segments(BucketInput input, SegmentCpu[] cpu)
    {
        var held = input.Holdings.ToDictionary(h => h.Segment);
        var all = sequence % Math.Max(1, options.FullReportEvery) == 0;
        var rows = new SortedDictionary<SegmentId, SegmentLoad>();
        for (var i = 0; i < cpu.Length; i++)
        {
            var s = input.Tally.Segments[i];
            var leads = held.TryGetValue(s.Segment, out var holding);
            rows[s.Segment] = new SegmentLoad(
                s.Segment, s.Reads, s.Writes, s.BytesIn, s.BytesOut, cpu[i].LeaderMicros, cpu[i].FollowerMicros, s.LatencyP50Micros, s.LatencyP99Micros,
                leads ? holding.Keys : -1, leads ? holding.DataBytes : -1)
            {
                ScannedKeys = s.ScannedKeys,
            };
        }

        foreach (var holding in input.Holdings)
        {
            // A segment never reported is news even when it is empty: the control plane learns who leads it.
            if ((all || !reported.TryGetValue(holding.Segment, out var last) || last != holding) && !rows.ContainsKey(holding.Segment))
            {
                rows[holding.Segment] = new SegmentLoad(holding.Segment, 0, 0, 0, 0, 0, 0, 0, 0, holding.Keys, holding.DataBytes);
            }
        }

        reported.Clear();
        foreach (var holding in input.Holdings)
        {
            reported[holding.Segment] = holding;
        }

        return [.. rows.Values];
    }

    /// <summary>Empty only if no command was served: that is how migrations recognise an idle cluster.</summary>
    private static SegmentHeat[] Hottest(IReadOnlyList<SegmentTally> segments, SegmentCpu[] cpu, double seconds) =>
    [
        .. segments.Select((s, i) => new SegmentHeat(s.Segment, (int)(cpu[i].LeaderMicros / 1000.0 / seconds)))
            .Where((h, i) => h.Millicores > 0 || segments[i].Commands > 0)
            .OrderByDescending(h => h.Millicores).ThenBy(h => h.Segment).Take(NodeGossip.MaxHottest),
    ];
}
