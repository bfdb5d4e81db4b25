using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>A primary whose counters a test advances, polled every five seconds. A GET costs it 1 µs inside and 20 µs outside.</summary>
internal sealed class MeteredServer
{
    private static readonly ImmutableArray<NodeEntry> Self =
        [.. NodeEntry.ParseAll($"{new string('a', 40)} 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-63")];

    private readonly Dictionary<string, long> fields = [];
    private readonly Dictionary<string, (long Calls, long Micros)> commands = [];
    private readonly SlotCounters[] slots = [.. Enumerable.Range(0, 64).Select(slot => new SlotCounters(slot, 20, 0, 0, 0))];
    private readonly CounterSchedule schedule = new();
    private ClusterView? view;
    private long cpuMicros;
    private int polls;

    public ServerMeter Meter { get; } = new(0.01);

    public string? Hidden { get; init; }

    public bool SkipsWhenCalm { get; init; }

    public int Readings { get; private set; }

    public Dictionary<int, Footprint> Footprints { get; } = [];

    public MeteredServer Add(string field, long count, long micros = 0)
    {
        fields[field] = fields.GetValueOrDefault(field) + count;
        cpuMicros += micros;
        return this;
    }

    public MeteredServer Trips(long count) => Add("total_reads_processed", count, 20 * count);

    public MeteredServer Run(string command, long calls, long micros, int? slot = null, int requestBytes = 32)
    {
        var known = commands.GetValueOrDefault(command);
        commands[command] = (known.Calls + calls, known.Micros + micros);
        if (slot is { } at && slots[at] is var old)
        {
            slots[at] = new SlotCounters(at, 20, old.CpuMicros + micros, old.BytesIn + (requestBytes * calls), old.BytesOut + (10 * calls));
        }

        return Add("total_commands_processed", calls, micros + calls).Add("total_net_input_bytes", requestBytes * calls);
    }

    /// <summary>The replies to commands inside a script.</summary>
    public MeteredServer Reply(int slot, long bytes)
    {
        slots[slot] = slots[slot] with { BytesOut = slots[slot].BytesOut + bytes };
        return this;
    }

    public MeteredServer Get(int slot, long calls, int depth = 1) => Run("get", calls, calls, slot).Trips(calls / depth);

    public LoadReport? Poll(params PriceQuote[] peers)
    {
        string[] lines =
        [
            $"used_cpu_user:{cpuMicros}e-6", "used_cpu_sys:0", .. fields.Where(f => f.Key != Hidden).Select(f => $"{f.Key}:{f.Value}"),
            .. commands.Select(command => $"cmdstat_{command.Key}:calls={command.Value.Calls},usec={command.Value.Micros}"),
        ];
        var (info, at) = (new ServerInfo(string.Join('\n', lines)), DateTimeOffset.UnixEpoch.AddSeconds(5 * polls++));
        var reads = !(SkipsWhenCalm && schedule.MaySkip(isPrimary: true, at) && schedule.IsCalm(info, at));
        var now = new NodeSnapshot(new("10.0.0.1", 6379), at, info, true, Self, new(MigrationDialect.Export, SlotStats.Enabled))
        {
            Counters = reads ? [.. slots] : null,
            IsCalm = schedule.Add(info, at, reads),
            Footprints = Footprints,
        };
        Readings += reads ? 1 : 0;
        view ??= ClusterView.Of(Topology.Merge([now], new HashSet<string>(), null)!, new("id"), SlotLayout.Even(1024), at).View;
        Meter.Measure(now, isDisturbed: false);
        return Meter.Settle(view.Servers[0] with { Now = now }, view.Shards[0], view, new SlotHints(_ => 0, null), peers);
    }
}
