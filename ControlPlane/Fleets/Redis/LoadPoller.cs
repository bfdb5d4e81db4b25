using System.Security.Cryptography;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Reports the difference between two polls of each server to the sink. One caller at a time.</summary>
internal sealed partial class LoadPoller(
    ILoadSink sink, KeySampler keys, HotKeyFinder finder, HotKeyTracker hotKeys, MonitorWindow monitor, SlowLogReader slowLogs,
    KeyGroupCache groups, Prober prober, RedisFleet fleet, SegmentUseSource segmentUse, RedisOptions options, IntakeOptions intake,
    ClientListReader clientLists, ILogger<LoadPoller> log)
{
    /// <summary>Sequence numbers begin anew with each start of the control plane.</summary>
    private readonly ulong boot = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
    private readonly HashSet<string> disturbed = [];
    private Dictionary<string, ServerMeter> meters = [];
    private long polls;

    /// <summary>Makes the present interval of these nodes a gap: their CPU includes a copy, which is no load of their slots.</summary>
    public void Disturb(IEnumerable<string> nodeIds) => disturbed.UnionWith(nodeIds);

    /// <param name="view">Of a poll with load.</param>
    /// <param name="isJobDue">Key samples and slow logs then wait for a later poll. They take seconds on a saturated source.</param>
    public async Task<LoadReadings> ReportAsync(string clusterId, ClusterView view, bool isJobDue, CancellationToken cancellation)
    {
        if (!sink.IsStarted)
        {
            await sink.StartAsync(view.Map.SegmentCount, (options.PollMs + 999) / 1000, cancellation);
        }

        if (!isJobDue)
        {
            await keys.SampleAsync(view);
            await slowLogs.ReadAsync(view);
        }

        var polled = view.Shards.SelectMany(s => s.Servers.Where(n => n.Now is not null).Select(n => (Shard: s, Server: n))).ToList();

        // A silent server keeps its meter, so that its next interval covers the silence.
        meters = view.Shards.SelectMany(shard => shard.Servers)
            .ToDictionary(s => s.Id, s => meters.GetValueOrDefault(s.Id) ?? new ServerMeter(intake.LiveSeconds));
        polls++;
        polled.ForEach(p => meters[p.Server.Id].Measure(p.Server.Now!, disturbed.Contains(p.Server.Id)));
        var sizes = polled.ToDictionary(p => p.Server.Id, p => keys.SizesOf(p.Server));
        view = await IsolateAsync(view, sizes, cancellation);
        foreach (var (shard, server) in polled)
        {
            var hints = new SlotHints(sizes[server.Id], monitor.Sample);
            if (meters[server.Id].Settle(server, shard, view, hints, PeersOf(server, view)) is { } report && await sink.AcceptAsync(
                report with { ClusterId = clusterId, Boot = boot, Sequence = polls, Samples = monitor.TakeSamples(server.Id) },
                    cancellation)
                is { Verdict: not IntakeVerdict.Taken } refused)
            {
                NotTaken(log, server.Name, refused.Detail);
            }
        }

        disturbed.IntersectWith(meters.Keys.Except(polled.Select(p => p.Server.Id)));
        await finder.TurnAsync(view, Busiest, cancellation);
        if (!isJobDue)
        {
            await clientLists.ReadAsync(view, one => ClientQuestions.Of(one, meters.GetValueOrDefault(one.Id)?.Cpu, CpuOf(one)));
        }

        var stored = groups.Stored();
        polled.ForEach(p => meters[p.Server.Id].Memory.Add(MemoryAccount.Read(p.Server, [.. stored[p.Shard.Primary.Name]])));
        var reports = polled.Select(p => p.Server.Id).Where(id => meters[id].Report is not null)
            .ToDictionary(id => id, id => meters[id].Report!);
        return new LoadReadings(reports, await hotKeys.TurnAsync(view, reports, Busiest))
        {
            Servers = polled.ToDictionary(p => p.Server.Id, p => ReadingOf(p.Server, view.At)),
        };
    }

    // Before the reports, so that the first plan for a hot slot already finds it alone.
    private async Task<ClusterView> IsolateAsync(
        ClusterView view, Dictionary<string, Func<SlotCounters, long>> sizes, CancellationToken cancellation)
    {
        List<PrimarySlots> due =
        [
            .. from shard in view.Shards
               where shard.Primary.Now is not null
               let slots = meters[shard.Primary.Id].Preview(sizes[shard.Primary.Id], PeersOf(shard.Primary, view))
               let capacity = fleet.State.Find(shard.Primary.NodeId)!.Member.Capacity.CpuMillicores
               let primary = new PrimarySlots([.. slots.Where(slot => view.SlotShards[slot.Slot] == shard.Id)], capacity)
               where SlotIsolation.Apply(view.Layout, primary, SegmentUse.None) != view.Layout
               select primary,
        ];
        return due.Count == 0 ? view : await fleet.IsolateAsync(due, await segmentUse(cancellation));
    }

    private List<PriceQuote> PeersOf(Server server, ClusterView view) =>
    [
        .. view.Servers.Where(peer => peer.Id != server.Id && peer.Now is not null && peer.Line.IsPrimary == server.Line.IsPrimary)
            .Select(peer => meters.GetValueOrDefault(peer.Id)?.Quote).OfType<PriceQuote>(),
    ];

    private double CpuOf(Server server) => fleet.State.Find(server.NodeId)?.Member.Capacity.CpuMillicores ?? options.NodeCpuMillicores;

    private IReadOnlyList<BusySlot> Busiest(Server server) => meters[server.Id].Busiest;

    private ServerReading ReadingOf(Server server, DateTimeOffset now) => new(
        meters[server.Id].Cpu, meters[server.Id].Split,
        meters[server.Id].Plateau.Millicores(prober.SlowShare(server.Id, now - CpuPlateau.Window)),
        prober.Since(server.Id, now - RoundTrips.Kept), slowLogs.KeysOf(server), slowLogs.WhyUnread(server),
        meters[server.Id].Memory.Latest, finder.WhyUnnamed(server))
    {
        Clients = clientLists.BlamedOn(server),
        NoClientList = clientLists.WhyUnread(server),
        SampledBytes = keys.SampledBytesOf(server),
        Crowded = [.. meters[server.Id].Counters.Where(slot => slot.Keys > MemoryRoom.MostWeighed)],
    };

    [LoggerMessage(Level = LogLevel.Warning, Message = "The load of {Node} was not recorded: {Reason}")]
    private static partial void NotTaken(ILogger logger, string node, string reason);
}
