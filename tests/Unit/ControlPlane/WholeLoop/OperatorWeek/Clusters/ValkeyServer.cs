using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Members;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;

/// <summary>One Valkey server, and its reply to a poll. The load is reported apart from it.</summary>
internal sealed class ValkeyServer(int number)
{
    private const long MaxMemory = 16_000_000_000;

    public int Number => number;

    public string Id { get; } = string.Concat(Enumerable.Repeat($"{number + 1:x4}", 10));

    public ServerAddress Address { get; set; } = new($"cache-{number + 1}.invalid", 6379);

    public bool IsMember { get; set; }

    /// <summary>Null for a primary.</summary>
    public ValkeyServer? Primary { get; set; }

    public SlotSet Slots { get; set; } = SlotSet.Empty;

    /// <summary>What CONFIG GET and CONFIG SET act on.</summary>
    public Dictionary<string, string> Settings { get; } = new() { [ReplicaMigration.Setting] = "yes" };

    /// <summary>Its latest export.</summary>
    public EngineJob? Job { get; set; }

    public NodeEntry Line(bool isSelf, bool hasFailed) => NodeEntry.ParseAll(
        $"{Id} {Address}@16379 {(isSelf ? "myself," : "")}{(Primary is null ? "master" : "slave")}{(hasFailed ? ",fail" : "")} "
        + $"{Primary?.Id ?? "-"} 0 0 {number + 1} connected {Slots}").Single();

    public NodeSnapshot Poll(IEnumerable<NodeEntry> view, int replicas, long bytes, bool isClusterOk, DateTimeOffset now)
    {
        string[] info =
        [
            "valkey_version:9.1.0", $"run_id:{Id}", "uptime_in_seconds:100000", $"used_memory:{bytes + 2_000_000}",
            $"used_memory_rss:{bytes + 2_000_000}", $"used_memory_dataset:{bytes}", "used_memory_startup:1000000",
            $"maxmemory:{MaxMemory}", "maxmemory_policy:noeviction", "evicted_keys:0", "rdb_bgsave_in_progress:0", "master_repl_offset:0",
            "master_link_status:up", "connected_clients:3", $"db0:keys={bytes / ValkeyJobs.BytesPerKey},expires=0",
            "cmdstat_get:calls=1,usec=1", .. Enumerable.Range(0, replicas).Select(i => $"slave{i}:state=online,offset=0,lag=0"),
        ];
        var lines = view.Select(line => line.Id == Id ? Line(isSelf: true, hasFailed: false) : line);
        var setup = new NodeSetup(MigrationDialect.Export, SlotStats.Enabled) { IoThreads = 1 };
        return new NodeSnapshot(Address, now, new ServerInfo(string.Join('\n', info)), isClusterOk, [.. lines], setup)
        {
            Jobs = Job is null ? [] : [Job],
        };
    }
}
