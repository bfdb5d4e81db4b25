using System.Runtime.InteropServices;
using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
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

    /// <summary>A sample stands for other slots until its server's data has changed by this share.</summary>
    private const double RecentChange = 0.03;

    /// <summary>A smaller change of a primary's data does not renew <see cref="Stored"/> before it expires.</summary>
    private const double StoredChange = 0.005, StoredChangeBytes = 128 << 10;

    /// <summary>Below this ratio of its node's CPU, a segment's most requested key changes by chance, and is not weighed.</summary>
    private const double WeighedFrom = 0.002;

    private static readonly TimeSpan RequestsKept = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan SampleKept = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan RecentFor = TimeSpan.FromMinutes(1), HotKept = TimeSpan.FromMinutes(2.5);

    private readonly Lock gate = new();
    private readonly Dictionary<int, Cell> cells = [];
    private readonly KeptAnswer<KeyGroupReport> report;
    private readonly KeptAnswer<List<KeyCell>> snapshot;
    private readonly KeptAnswer<List<HotSlot>> hottest;
    private readonly KeptAnswer<ILookup<string, MemoryCause>> stored;
    private readonly Dictionary<NodeId, SlotMeans> primaries = [];
    private readonly Dictionary<NodeId, (ulong Epoch, long Bytes)> sizes = [];
    private readonly ReportIntervals intervals = new();
    private readonly KeptAnswer<List<KeyCell>> lately;
    private readonly LoadIntake intake;
    private readonly IFleet fleet;
    private readonly IntakeOptions options;
    private readonly TimeProvider time;
    private volatile string? refusal;

    /// <summary>Replaced whenever a cell changes.</summary>
    private volatile object version = new();

    /// <summary>Replaced whenever a slot is sampled, or a primary's data changes.</summary>
    private volatile object dataVersion = new();

    public KeyGroupCache(LoadIntake intake, IFleet fleet, IntakeOptions options, TimeProvider time)
    {
        (this.intake, this.fleet, this.options, this.time, report) = (intake, fleet, options, time, new(time, TimeSpan.FromSeconds(2)));
        (snapshot, hottest, stored) = (new(time, RecentFor), new(time, RecentFor), new(time, RecentFor));
        lately = new(time, TimeSpan.FromSeconds(2));
        intake.Taken += Take;
    }

    /// <summary>Why a server gives no key names; null if all do.</summary>
    public string? Refusal { get => refusal; set => refusal = value; }

    /// <inheritdoc cref="KeyGroupReport.Unknown"/>
    public string? Unknown => (fleet.Capabilities.ServesClients, options.NoKeyNames) switch
    {
        (false, _) => "A simulated cluster has no keys.",
        (_, true) => IntakeOptions.KeyNamesOff,
        _ => refusal,
    };

    private bool HasSlots => fleet.Capabilities.HasPrimaries;

    public KeyGroupReport Report() => report.Get([], () => KeyGroupTable.Of(Snapshot()) with { Unknown = Unknown });

    /// <summary>The slots that can explain a node's load. It is far cheaper than the whole report.</summary>
    public IReadOnlyList<HotSlot> Hottest() => hottest.Get([Snapshot(), fleet.State], () =>
        KeyGroupTable.Hottest(Snapshot(), fleet.State.Nodes.SelectMany(node => node.Account?.ReadSlots.Keys ?? []).ToHashSet()));

    /// <summary>
    /// The usual load of all the node's slots. A primary with counters has it from the slots, so a failover or a move does not reset it.
    /// </summary>
    public Baseline? UsualOf(FleetNode node)
    {
        if (node.Account is not { Split: LoadSplit.Counters or LoadSplit.Learning, Cpu: { } cpu } || !node.Replicas.Any(FleetNode.Leads))
        {
            return node.Account?.UsualSlots;
        }

        lock (gate)
        {
            return primaries.GetValueOrDefault(node.Id)?.Relative is { } relative
                ? relative with { Usual = relative.Usual * (cpu.Slots + cpu.Replication) } : null;
        }
    }

    /// <summary>The largest prefixes and keys, by the name of their primary.</summary>
    public ILookup<string, MemoryCause> Stored()
    {
        // A server's logs can name a big key without any sample.
        var hasLoggedBigKey = fleet.State.Nodes.Any(node => node.Account?.CostlyKeys.Any(key => key.IsBig) == true);
        return stored.Get([hasLoggedBigKey ? version : dataVersion], () => Snapshot().GroupBy(cell => cell.Node)
            .SelectMany(node => StoredKeys.Of([.. node]), (node, part) => (node.Key, part)).ToLookup(one => one.Key, one => one.part));
    }

    /// <summary>The same for all replicas of one of our nodes, up to two seconds old.</summary>
    public IReadOnlyList<MemoryCause> StoredOn(NodeId node)
    {
        var map = fleet.State.Map;
        var held = map.Shards.Where(shard => shard.Replicas.Contains(node)).Select(shard => shard.Id).ToHashSet();
        return StoredKeys.Of(lately.Get([], Snapshot).FindAll(cell => held.Contains(map.Owners[cell.Segment])));
    }

    /// <summary>The cells of each node whose sample is missing or outdated: the busiest, then the largest.</summary>
    public ILookup<string, int> Due(int perNode)
    {
        var now = time.GetUtcNow();
        bool IsDue(KeyCell cell)
        {
            lock (gate)
            {
                return cells.GetValueOrDefault(cell.Slot ?? cell.Segment) is not { } known
                    || now - known.SampledAt > SampleKept || cell.Keys > 2 * known.SampledKeys
                    || known.HasChanged(cell.Bytes) || BusyKeysOf(cell).Except(known.Asked).Any();
            }
        }

        return (options.NoKeyNames ? [] : Snapshot()).Where(cell => cell.Keys > 0 && IsDue(cell)).GroupBy(cell => cell.Node)
            .SelectMany(due => due.OrderByDescending(cell => cell.Millicores).Take(perNode / 2)
                .Union(due.OrderByDescending(cell => cell.Bytes)).Take(perNode))
            .ToLookup(cell => cell.Node, cell => cell.Slot ?? cell.Segment);
    }

    /// <summary>Asks for samples of some segments, and for the sizes of the keys that make them busy.</summary>
    public KeySampleRequest RequestFor(IReadOnlyList<int> segments) =>
        new(segments) { Keys = [.. Snapshot().Where(cell => segments.Contains(cell.Segment)).SelectMany(BusyKeysOf)] };

    /// <summary>Replaces a segment's sample of stored keys.</summary>
    public void Record(KeySampleRequest request, KeySample sample)
    {
        var (keys, bytes) = (0L, 0L);
        _ = intake.Live?.Levels.TryGet(sample.Segment, out keys, out bytes);
        var mix = KeyMix.Of(sample, keys, bytes);
        lock (gate)
        {
            var cell = At(sample.Segment);
            (cell.Stored, cell.SampledAt, cell.SampledKeys, cell.SampledBytes) = (mix, time.GetUtcNow(), keys, bytes);
            (cell.Asked, version) = (request.Keys ?? [], new object());
        }
    }

    /// <summary>Replaces a slot's sample of stored keys.</summary>
    /// <param name="keys">All of the slot's.</param>
    /// <param name="dataset">The bytes of all data on its server.</param>
    public void Record(int number, IReadOnlyCollection<SampledKey> sample, long keys, long dataset)
    {
        var mix = KeyMix.Of(sample);
        lock (gate)
        {
            var cell = At(number);
            (cell.Stored, cell.SampledAt, cell.SampledKeys, cell.SampledDataset) = (mix, time.GetUtcNow(), keys, dataset);
            version = dataVersion = new object();
        }
    }

    /// <summary>Takes the keys that get most of a slot's requests. Without any, the former ones stay until they expire.</summary>
    public void RecordHot(int slot, IReadOnlyList<KeyName> keys)
    {
        lock (gate)
        {
            var cell = At(slot);
            if (keys.Count > 0)
            {
                (cell.Hot, cell.HotAt) = (KeyMix.Of([.. keys.Select(key => new SampledKey(key, 0))]), time.GetUtcNow());
                version = new object();
            }
        }
    }

    private static IEnumerable<string> BusyKeysOf(KeyCell cell) =>
        cell.Millicores < WeighedFrom * cell.Capacity ? [] : cell.Requested.Select(mix => mix.Name.Key).OfType<string>();

    private Cell At(int number) => CollectionsMarshal.GetValueRefOrAddDefault(cells, number, out _) ??= new Cell();

    private void Take(LoadReport taken)
    {
        var state = fleet.State;
        lock (gate)
        {
            var interval = taken.Status.Account is null ? taken : intervals.Add(taken, state.Map);
            version = taken is { Polled.Slots: [], Samples: [] } ? version : new object();
            if (interval is { Polled: { Slots: [_, ..] } polled })
            {
                TakeSlots_NeedsLock(interval, polled);
            }

            // A name that was cut hashes to another slot.
            foreach (var sample in fleet.Capabilities.ServesClients ? taken.Samples : [])
            {
                if ((sample.RawKey ?? Encoding.UTF8.GetBytes(sample.Key ?? "")) is [_, ..] key && KeyName.Of(key) is var name
                    && state.Layout.SegmentOf(name.Slot) == sample.Segment)
                {
                    At(HasSlots ? name.Slot : sample.Segment.Value).Request(name, time.GetUtcNow());
                }
            }
        }
    }

    private void TakeSlots_NeedsLock(LoadReport taken, PolledLoad polled)
    {
        var slots = new List<(SlotMean, SlotLoad)>(polled.Slots.Length);
        foreach (var slot in polled.Slots.Where(s => s.Keys > 0 || s.Millicores > 0 || cells.ContainsKey(s.Slot)))
        {
            var cell = At(slot.Slot);
            cell.Stored = slot.Keys > 0 ? cell.Stored : [];
            slots.Add((cell, slot));
        }

        var (bytes, before) = (polled.Slots.Sum(slot => slot.Bytes), sizes.GetValueOrDefault(taken.Node));
        var noise = Math.Max(StoredChangeBytes, StoredChange * before.Bytes);
        if (before.Epoch != taken.Status.Epoch || Math.Abs(bytes - before.Bytes) > noise)
        {
            (sizes[taken.Node], dataVersion) = ((taken.Status.Epoch, bytes), new object());
        }

        primaries.TryAdd(taken.Node, new SlotMeans(options.LiveSeconds));
        primaries[taken.Node].Take(taken, slots, hasCounters: fleet.State.LoadEstimated is null);
        foreach (var gone in primaries.Keys.Where(node => fleet.State.Find(node) is null).ToList())
        {
            primaries.Remove(gone);
            sizes.Remove(gone);
        }
    }

    private List<KeyCell> Snapshot() => snapshot.Get([version], TakeSnapshot);

    private List<KeyCell> TakeSnapshot()
    {
        var (state, now) = (fleet.State, time.GetUtcNow());
        if (!fleet.Capabilities.ServesClients || intake.Live is not { } live || state.Map.SegmentCount != live.Segments)
        {
            return [];
        }

        var leaders = state.Map.Shards.ToDictionary(shard => shard.Id, shard => state.Find(state.LeaderOf(shard.Id)));
        var newest = new Dictionary<ShardId, Cell>();
        KeyCell Of(int? slot, int segment, double millicores, long keys, long bytes, Cell? cell)
        {
            var node = leaders.GetValueOrDefault(state.Map.Owners[segment]);
            var last = newest.GetValueOrDefault(state.Map.Owners[segment]);
            var isStale = slot is null ? cell?.HasChanged(bytes) == true : keys != cell!.SampledKeys;
            var served = node is { Health: NodeHealth.Dead } ? 0 : millicores;
            return new KeyCell(slot, segment, node?.Member.Name ?? "", node?.Member.Capacity.CpuMillicores ?? 0, served, keys, bytes)
            {
                LoadMeasured = cell?.Load.LoadMeasured == true,
                MemoryMeasured = cell?.Load.MemoryMeasured == true,
                Stored = cell?.Stored ?? [],
                Requested = cell?.EvidenceAt(now) ?? [],
                Usual = cell?.Usual,
                IsStale = isStale,
                IsRecent = last is null ? !isStale : last.SampledAt - cell!.SampledAt < RecentFor
                    && Math.Abs(last.SampledDataset - cell.SampledDataset) <= RecentChange * last.SampledDataset,
            };
        }

        var costly = state.Nodes.SelectMany(node => node.Account?.CostlyKeys ?? [], (node, key) => (node.Member.Name, Key: key))
            .ToLookup(found => (found.Name, (int?)found.Key.Name.Slot), found => found.Key);
        var cpu = live.Now(LoadMetric.Cpu);
        KeyCell OfSegment(int segment)
        {
            live.Levels.TryGet(segment, out var keys, out var bytes);
            var cell = cells.GetValueOrDefault(segment);
            var hasMean = cell?.Usual is not null && leaders.GetValueOrDefault(state.Map.Owners[segment])?.Account is not null;
            var millicores = hasMean ? cell!.Load.Millicores : cpu[segment];
            return Of(null, segment, millicores > 0 ? millicores : 0, keys, bytes, cell);
        }

        lock (gate)
        {
            foreach (var (slot, cell) in HasSlots ? cells : [])
            {
                var owner = state.Map.OwnerOf(state.Layout.SegmentOf(slot));
                ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(newest, owner, out _);
                last = last?.SampledAt > cell.SampledAt ? last : cell;
            }

            var all = !HasSlots ? Enumerable.Range(0, live.Segments).Select(OfSegment) : cells.Select(c =>
                Of(c.Key, state.Layout.SegmentOf(c.Key).Value, c.Value.Load.Millicores, c.Value.Load.Keys, c.Value.Load.Bytes, c.Value));
            return
            [
                .. all.Where(cell => cell.Keys > 0 || cell.Millicores > 1e-3)
                    .Select(cell => costly[(cell.Node, cell.Slot)].FirstOrDefault() is { } key ? cell.With(key) : cell),
            ];
        }
    }

    private sealed class Cell : SlotMean
    {
        private Queue<SampledKey>? requests;
        private KeyMix[]? requested;

        public KeyMix[] Stored { get; set; } = [];

        public DateTimeOffset SampledAt { get; set; }

        public long SampledKeys { get; set; }

        public long SampledBytes { get; set; }

        /// <summary>The keys whose sizes were requested with the sample.</summary>
        public IReadOnlyList<string> Asked { get; set; } = [];

        public DateTimeOffset RequestedAt { get; private set; }

        public long SampledDataset { get; set; }

        public KeyMix[] Hot { get; set; } = [];

        public DateTimeOffset HotAt { get; set; }

        public bool HasChanged(long bytes) => Math.Abs(bytes - SampledBytes) > SampledBytes / 8;

        /// <summary>Whose its requests are, by the newer of a search and a sample of requests.</summary>
        public KeyMix[] EvidenceAt(DateTimeOffset now)
        {
            if (HotAt > RequestedAt && now - HotAt < HotKept)
            {
                return Hot;
            }

            // Requests from well before a rise do not say what rose.
            var isValid = now - RequestedAt < RequestsKept && !(Usual?.Since - RequestedAt > RecentFor);
            return isValid ? requested ??= KeyMix.Of(requests ?? []) : [];
        }

        public void Request(KeyName name, DateTimeOffset now)
        {
            requests = requests is null || now - RequestedAt > RequestsKept ? [] : requests;
            _ = requests.Count == RequestsPerCell && requests.TryDequeue(out _);
            requests.Enqueue(new SampledKey(name, 0));
            (RequestedAt, requested) = (now, null);
        }
    }
}
