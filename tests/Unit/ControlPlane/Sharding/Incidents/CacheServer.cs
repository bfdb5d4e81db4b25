using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Sharding.Incidents;

/// <summary>A server of the <see cref="OrdinaryCache"/>.</summary>
internal sealed class CacheServer(int number)
{
    public const long MaxMemory = 128 << 20;

    private static readonly string[] Slots = ["0-5460", "5461-10922", "10923-16383"];

    private NodeSnapshot? last;
    private string lastLines = "";
    private long refusedPings;

    public int Number => number;

    public NodeId Id => new((ulong)number + 1);

    public ShardId Shard => new((ushort)((number % 3) + 1));

    public string Name => $"127.0.0.1:{7001 + number}";

    public bool IsPrimary { get; set; } = number < 3;

    public bool IsUp { get; set; } = true;

    public bool IsLoading { get; set; }

    public int Run { get; set; }

    public double ExtraCpu { get; set; }

    public long Expiring { get; set; } = 100_000;

    public long Permanent { get; set; } = 500;

    public long Evicted { get; set; }

    public long RefusedReads { get; set; }

    /// <summary>Further fields of INFO, separated by spaces.</summary>
    public string Fields { get; set; } = "";

    public NodeSnapshot Answer(CacheServer[] all, DateTimeOffset now, Random random)
    {
        refusedPings += IsLoading ? 10 : 0;
        Evicted += IsPrimary ? 200 : 0;
        var expiring = IsLoading ? 0 : Expiring + random.NextInt64(Expiring / 500);
        var info = new ServerInfo($"""
            valkey_version:9.1.0 used_cpu_user:1 used_cpu_sys:1 rdb_bgsave_in_progress:0 master_repl_offset:1 aof_enabled:0
            used_memory:{MaxMemory} maxmemory:{MaxMemory} maxmemory_policy:volatile-lru evicted_keys:{Evicted}
            loading:{(IsLoading ? "1 master_link_status:down" : "0")} db0:keys={expiring + Permanent},expires={expiring}
            errorstat_LOADING:count={refusedPings + RefusedReads} cmdstat_ping:calls=9,rejected_calls={refusedPings}
            cmdstat_get:calls=9,rejected_calls={RefusedReads} {Fields}
            """.Replace(' ', '\n'));
        var lines = string.Join('\n', all.Select(server => server.Line(server == this)));
        var view = lines == lastLines ? last!.View : NodeEntry.ParseAll(lines);
        lastLines = lines;
        return last = new(new("127.0.0.1", 7001 + number), now, info, true, view, new(MigrationDialect.None, SlotStats.Enabled))
        {
            PollError = IsLoading ? PollError.Loading : PollError.None,
            Errors = last?.Errors.Next(last.Info, info, now) ?? RecentErrors.None,
        };
    }

    private static string IdOf(int server) => new((char)('a' + server), 40);

    private string Line(bool isSelf)
    {
        var flags = $"{(isSelf ? "myself," : "")}{(IsPrimary ? "master" : "slave")}{(IsUp ? "" : ",fail")}";
        var rest = IsPrimary ? $"- 0 0 1 connected {Slots[number % 3]}" : $"{IdOf((number + 3) % 6)} 0 0 1 connected";
        return $"{IdOf(number)} {Name}@0 {flags} {rest}";
    }
}
