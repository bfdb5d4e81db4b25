using System.Runtime.InteropServices;
using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups.Core;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.KeyGroups;

/// <summary>
/// Keeps the load and the sampled key names of each <see cref="KeyCell"/>, in memory only. A cell's number is its slot or its segment.
/// Safe for concurrent use.
/// </summary>
internal sealed class KeyGroupCache
{
    private const int RequestsPerCell = 32;

    private static readonly TimeSpan RequestsKept = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan SampleKept = TimeSpan.FromMinutes(30);

    private readonly Lock gate = new();
    private readonly Dictionary<int, Cell> cells = [];
    private readonly KeptAnswer<KeyGroupReport> report;
    private readonly LoadIntake intake;
    private readonly IFleet fleet;
    private readonly IntakeOptions options;
    private readonly TimeProvider time;
    private volatile string? refusal;

    public KeyGroupCache(LoadIntake intake, IFleet fleet, IntakeOptions options, TimeProvider time)
    {
        (this.intake, this.fleet, this.options, this.time, report) = (intake, fleet, options, time, new(time, TimeSpan.FromSeconds(2)));
        intake.Taken += Take;
    }

    /// <summary>Why a server gives no key names; null if all do.</summary>
    public string? Refusal { get => refusal; set => refusal = value; }

    private bool HasSlots => fleet.Capabilities.HasPrimaries;

    public KeyGroupReport Report() => report.Get([], () => !fleet.Capabilities.ServesClients
        ? KeyGroupReport.Empty with { Unknown = "A simulated cluster has no keys." }
        : KeyGroupTable.Of(Snapshot()) with { Unknown = options.NoKeyNames ? IntakeOptions.KeyNamesOff : refusal });

    /// <summary>The cells of each node whose sample is missing, old or of a much smaller size: the busiest, then the largest.</summary>
    public ILookup<string, int> Due(int perNode)
    {
        var now = time.GetUtcNow();
        bool IsDue(KeyCell cell)
        {
            lock (gate)
            {
                return cells.GetValueOrDefault(cell.Slot ?? cell.Segment) is not { } known
                    || now - known.SampledAt > SampleKept || cell.Keys > 2 * known.SampledKeys;
            }
        }

        return (options.NoKeyNames ? [] : Snapshot()).Where(cell => cell.Keys > 0 && IsDue(cell)).GroupBy(cell => cell.Node)
            .SelectMany(due => due.OrderByDescending(cell => cell.Millicores).Take(perNode / 2)
                .Union(due.OrderByDescending(cell => cell.Bytes)).Take(perNode))
            .ToLookup(cell => cell.Node, cell => cell.Slot ?? cell.Segment);
    }

    /// <summary>Replaces a cell's sample of stored keys.</summary>
    public void Record(int number, IReadOnlyCollection<SampledKey> sample)
    {
        var mix = KeyMix.Of(sample);
        lock (gate)
        {
            var cell = At(number);
            var keys = HasSlots ? cell.Load.Keys : intake.Live?.Levels.TryGet(number, out var count, out _) == true ? count : 0;
            (cell.Stored, cell.SampledAt, cell.SampledKeys) = (mix, time.GetUtcNow(), keys);
        }
    }

    private Cell At(int number) => CollectionsMarshal.GetValueRefOrAddDefault(cells, number, out _) ??= new Cell();

    private void Take(LoadReport taken)
    {
        var (state, weight) = (fleet.State, 1 - Math.Exp(-taken.BucketMs / 1000.0 / options.LiveSeconds));
        lock (gate)
        {
            foreach (var slot in (taken.Polled?.Slots ?? []).Where(s => s.Keys > 0 || s.Millicores > 0 || cells.ContainsKey(s.Slot)))
            {
                var isNew = !cells.ContainsKey(slot.Slot);
                var cell = At(slot.Slot);
                var ofNew = isNew || taken.Polled!.IsResplit ? 1 : weight;
                cell.Load = slot with { Millicores = double.Lerp(cell.Load.Millicores, slot.Millicores, ofNew) };
                cell.Stored = slot.Keys > 0 ? cell.Stored : [];
            }

            // A name that was cut or is not UTF-8 hashes to another slot.
            foreach (var sample in fleet.Capabilities.ServesClients ? taken.Samples : [])
            {
                if (sample.Key is { Length: > 0 } && KeyName.Of(Encoding.UTF8.GetBytes(sample.Key)) is var name
                    && state.Layout.SegmentOf(name.Slot) == sample.Segment)
                {
                    At(HasSlots ? name.Slot : sample.Segment.Value).Request(name, time.GetUtcNow());
                }
            }
        }
    }

    private List<KeyCell> Snapshot()
    {
        var (state, now) = (fleet.State, time.GetUtcNow());
        if (intake.Live is not { } live || state.Map.SegmentCount != live.Segments)
        {
            return [];
        }

        var leaders = state.Map.Shards.ToDictionary(shard => shard.Id, shard => state.Find(state.LeaderOf(shard.Id))?.Member);
        KeyCell Of(int? slot, int segment, double millicores, long keys, long bytes, Cell? cell)
        {
            var node = leaders.GetValueOrDefault(state.Map.Owners[segment]);
            return new KeyCell(slot, segment, node?.Name ?? "", node?.Capacity.CpuMillicores ?? 0, millicores, keys, bytes)
            {
                LoadMeasured = cell?.Load.LoadMeasured == true,
                MemoryMeasured = cell?.Load.MemoryMeasured == true,
                Stored = cell?.Stored ?? [],
                Requested = now - cell?.RequestedAt < RequestsKept ? cell!.Requested : [],
            };
        }

        var costly = state.Nodes.SelectMany(node => node.Account?.CostlyKeys ?? [], (node, key) => (node.Member.Name, Key: key))
            .ToLookup(found => (found.Name, (int?)found.Key.Name.Slot), found => found.Key);
        var cpu = live.Now(LoadMetric.Cpu);
        KeyCell OfSegment(int segment)
        {
            live.Levels.TryGet(segment, out var keys, out var bytes);
            return Of(null, segment, cpu[segment] > 0 ? cpu[segment] : 0, keys, bytes, cells.GetValueOrDefault(segment));
        }

        lock (gate)
        {
            var all = !HasSlots ? Enumerable.Range(0, live.Segments).Select(OfSegment) : cells.Select(c =>
                Of(c.Key, state.Layout.SegmentOf(c.Key).Value, c.Value.Load.Millicores, c.Value.Load.Keys, c.Value.Load.Bytes, c.Value));
            return
            [
                .. all.Where(cell => cell.Keys > 0 || cell.Millicores > 1e-3)
                    .Select(cell => costly[(cell.Node, cell.Slot)].FirstOrDefault() is { } key ? cell.With(key) : cell),
            ];
        }
    }

    private sealed class Cell
    {
        private Queue<SampledKey>? requests;
        private KeyMix[]? requested;

        public SlotLoad Load { get; set; }

        public KeyMix[] Stored { get; set; } = [];

        public DateTimeOffset SampledAt { get; set; }

        public long SampledKeys { get; set; }

        public DateTimeOffset RequestedAt { get; private set; }

        public KeyMix[] Requested => requested ??= KeyMix.Of(requests ?? []);

        public void Request(KeyName name, DateTimeOffset now)
        {
            requests = requests is null || now - RequestedAt > RequestsKept ? [] : requests;
            _ = requests.Count == RequestsPerCell && requests.TryDequeue(out _);
            requests.Enqueue(new SampledKey(name, 0));
            (RequestedAt, requested) = (now, null);
        }
    }
}
