using System.Security.Cryptography;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Reports the difference between two polls of each server to the sink. One caller at a time.</summary>
internal sealed partial class LoadPoller(
    ILoadSink sink, KeySizes sizes, KeyNameSampler names, HotKeyTracker hotKeys, MonitorWindow monitor, RedisOptions options,
    ILogger<LoadPoller> log)
{
    private const int MostAlerts = 3;

    /// <summary>Sequence numbers begin anew with each start of the control plane.</summary>
    private readonly ulong boot = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
    private readonly HashSet<string> disturbed = [];
    private Dictionary<string, Tracked> tracked = [];
    private long polls;

    /// <summary>Makes the present interval of these nodes a gap: their CPU includes a copy, which is no load of their slots.</summary>
    public void Disturb(IEnumerable<string> nodeIds) => disturbed.UnionWith(nodeIds);

    /// <param name="view">Of a poll with load.</param>
    public async Task<LoadReadings> ReportAsync(string clusterId, ClusterView view, CancellationToken cancellation)
    {
        if (!sink.IsStarted)
        {
            await sink.StartAsync(view.Map.SegmentCount, (options.PollMs + 999) / 1000, cancellation);
        }

        await sizes.SampleAsync(view);
        var next = new Dictionary<string, Tracked>();
        polls++;
        foreach (var (shard, server) in view.Shards.SelectMany(s => s.Servers.Where(n => n.Now is not null).Select(n => (s, n))))
        {
            var before = tracked.GetValueOrDefault(server.Id);
            var report = before is null || disturbed.Contains(server.Id) ? null
                : LoadReports.Between(before.Snapshot, server.Now!, server, shard, view, new(sizes.For(server.Now!), monitor.Requests));
            next[server.Id] = before?.After(server.Now!, report) ?? new Tracked(server.Now!, null, default);
            if (report is not null && await sink.AcceptAsync(
                report with { ClusterId = clusterId, Boot = boot, Sequence = polls, Samples = monitor.TakeSamples(server.Id) },
                    cancellation)
                is { Verdict: not IntakeVerdict.Taken } refused)
            {
                NotTaken(log, server.Name, refused.Detail);
            }
        }

        tracked = next;
        disturbed.Clear();
        await names.SampleAsync(view);
        var reports = next.Where(t => t.Value.Report is not null).ToDictionary(t => t.Key, t => t.Value.Report!);
        return new LoadReadings(reports, await hotKeys.TurnAsync(view, reports))
        {
            Alerts =
            [
                .. view.Servers.Select(s => next.TryGetValue(s.Id, out var t) ? ScriptTime.Alert(s.Name, t.Scripts) : null)
                    .OfType<FleetAlert>().Take(MostAlerts),
            ],
        };
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The load of {Node} was not recorded: {Reason}")]
    private static partial void NotTaken(ILogger logger, string node, string reason);

    /// <param name="Report">The latest one; null before the first.</param>
    private sealed record Tracked(NodeSnapshot Snapshot, LoadReport? Report, ScriptShare Scripts)
    {
        public Tracked After(NodeSnapshot now, LoadReport? report) => report is null ? this with { Snapshot = now } : new(
            now, report, Scripts.After(report.Status.Use.CpuMillicores, report.Polled!.UnattributedMicros / report.BucketMs));
    }
}
