using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Components.Explorer;

/// <summary>The counters of one Valkey or Redis server, and its replies to a poll.</summary>
internal sealed class ModelServer(int number, Exploration shape, ModelKeys keys)
{
    private const long MaxMemory = 1_000_000_000;
    private const int RequestMicros = 20;

    private readonly Dictionary<int, long> calls = [];
    private long polls;

    public string Id { get; } = string.Concat(Enumerable.Repeat($"{number + 1:x4}", 10));

    public ServerAddress Address { get; } = new($"cache-{number + 1}.invalid", 6379);

    public string Name => Address.ToString();

    public ServerMeter Meter { get; } = new(10);

    /// <summary>Null for a primary.</summary>
    public ModelServer? Primary { get; set; }

    public SlotSet Slots { get; set; } = SlotSet.Empty;

    public EngineJob? Job { get; set; }

    public NodeEntry Line(bool isSelf, bool hasFailed) => NodeEntry.ParseAll(
        $"{Id} {Name}@16379 {(isSelf ? "myself," : "")}{(Primary is null ? "master" : "slave")}{(hasFailed ? ",fail" : "")} "
        + $"{Primary?.Id ?? "-"} 0 0 {number + 1} connected {Slots}").Single();

    public NodeSnapshot Poll(IEnumerable<NodeEntry> view, int replicas, bool isClusterOk, DateTimeOffset now)
    {
        Serve();
        var isValkey = shape.Engine == Engine.Valkey;
        SlotCounters CountersOf(int slot)
        {
            var count = isValkey ? calls.GetValueOrDefault(slot) : 0;
            return new SlotCounters(slot, keys.Stored[slot].Count(), count, 32 * count, 100 * count);
        }

        NodeSetup setup = isValkey ? new(MigrationDialect.Export, SlotStats.Enabled) : new(MigrationDialect.None, SlotStats.Unsupported);
        var lines = view.Select(line => line.Id == Id ? Line(isSelf: true, hasFailed: false) : line);
        return new NodeSnapshot(Address, now, Info(isValkey, replicas), isClusterOk, [.. lines], setup with { IoThreads = 1 })
        {
            Counters = [.. (Primary ?? this).Slots.Slots.Select(CountersOf)],
            Jobs = Job is null ? [] : [Job],
        };
    }

    private void Serve()
    {
        polls++;
        var owned = Slots.Slots.ToHashSet();
        var asked = keys.All.Where(key => owned.Contains(key.Slot)).ToList();
        var perLoad = 1e6 * IModelCluster.TickSeconds / RequestMicros / Math.Max(1, asked.Sum(key => key.Load));
        asked.ForEach(key => calls[key.Slot] = calls.GetValueOrDefault(key.Slot) + (long)(perLoad * key.Load));
    }

    private ServerInfo Info(bool isValkey, int replicas)
    {
        var (all, stored) = (calls.Values.Sum(), (Primary ?? this).Slots.Slots.SelectMany(slot => keys.Stored[slot]).ToList());
        var data = stored.Sum(key => key.Bytes);
        var used = Math.Max(data + 2_000_000, (long)(shape.Fullness * MaxMemory));
        string[] lines =
        [
            isValkey ? "valkey_version:9.1.0" : "redis_version:7.0.15", $"run_id:{Id}", $"uptime_in_seconds:{1000 + (5 * polls)}",
            $"used_cpu_user:{(RequestMicros * all) + (5000 * polls)}e-6", "used_cpu_sys:0", $"total_commands_processed:{all}",
            $"total_reads_processed:{all}", $"total_net_input_bytes:{32 * all}", $"total_net_output_bytes:{100 * all}",
            $"cmdstat_get:calls={all},usec={all}", $"used_memory:{used}", $"used_memory_rss:{used}", $"used_memory_dataset:{data}",
            "used_memory_startup:1000000", $"maxmemory:{(shape.Seed % 3 == 0 ? 0 : MaxMemory)}",
            $"maxmemory_policy:{(shape.Seed % 5 < 2 ? "allkeys-lru" : "noeviction")}", "evicted_keys:0", "rdb_bgsave_in_progress:0",
            "master_repl_offset:0", "master_link_status:up", "connected_clients:3", "total_error_replies:0",
            $"db0:keys={stored.Count},expires=0", .. Enumerable.Range(0, replicas).Select(i => $"slave{i}:state=online,offset=0,lag=0"),
        ];
        return new ServerInfo(string.Join('\n', lines));
    }
}
