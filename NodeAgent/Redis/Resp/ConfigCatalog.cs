using ShardConsole.Shared.Cluster;
using static ShardConsole.NodeAgent.Redis.Resp.ConfigParameter;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>The parameters of CONFIG. docs/reference/redis-tools.md lists them by the same three kinds.</summary>
internal static class ConfigCatalog
{
    public const long SlowLogMicros = 10_000;
    public const long SlowLogLength = 128;

    /// <summary>Parameters that change what the node does, until it restarts.</summary>
    public static IEnumerable<ConfigParameter> Live(NodeFacts facts) =>
    [
        Bytes("maxmemory", facts.MaxMemoryBytes),
        OneOf("maxmemory-policy", facts.MaxMemoryPolicy, [.. EvictionPolicy.All.Select(policy => policy.Name)]),
        Integer("slowlog-log-slower-than", SlowLogMicros, -1, long.MaxValue),
        Integer("slowlog-max-len", SlowLogLength, 0, 10_000),
        Integer("latency-monitor-threshold", 0, 0, long.MaxValue),
    ];

    /// <summary>Parameters for internals of Redis that a node does not have. They are checked and stored, without effect.</summary>
    public static IEnumerable<ConfigParameter> Inert { get; } =
    [
        Integer("hash-max-listpack-entries", 128, 0, long.MaxValue, "hash-max-ziplist-entries"),
        Bytes("hash-max-listpack-value", 64, "hash-max-ziplist-value"),
        Integer("list-max-listpack-size", -2, int.MinValue, int.MaxValue, "list-max-ziplist-size"),
        Integer("list-compress-depth", 0, 0, int.MaxValue),
        Integer("set-max-intset-entries", 512, 0, long.MaxValue),
        Integer("zset-max-listpack-entries", 128, 0, long.MaxValue, "zset-max-ziplist-entries"),
        Bytes("zset-max-listpack-value", 64, "zset-max-ziplist-value"),
        Integer("stream-node-max-entries", 100, 0, long.MaxValue),
        Bytes("stream-node-max-bytes", 4096),
        Bytes("hll-sparse-max-bytes", 3000),
        Integer("busy-reply-threshold", 5000, 0, long.MaxValue, "lua-time-limit"),
        Integer("maxmemory-samples", 5, 1, int.MaxValue),
        Integer("hz", 10, 0, int.MaxValue),
        OneOf("sanitize-dump-payload", "yes", "no", "yes", "clients"),
        YesOrNo("activerehashing", "yes"),
        YesOrNo("lazyfree-lazy-eviction", "no"),
        YesOrNo("lazyfree-lazy-expire", "no"),
        YesOrNo("lazyfree-lazy-server-del", "no"),
        YesOrNo("lazyfree-lazy-user-del", "no"),
        YesOrNo("lazyfree-lazy-user-flush", "no"),

        // Released versions accept these, so scripts may set them.
        Integer("tcp-keepalive", 300, 0, int.MaxValue),
        new("loglevel", "notice", text => (text, null)),
        new("client-output-buffer-limit", "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60", text => (text, null)),
    ];

    /// <summary>Parameters on which an operator would rely. A node cannot honour another value, so it refuses one.</summary>
    public static IEnumerable<ConfigParameter> Immutable(ClientProtocolOptions options, NodeFacts facts)
    {
        const string Durable = "every write is synced to the Raft log";
        const string Majority = "every write needs a majority of its shard's replicas";
        return
        [
            Fixed("appendfsync", "always", Durable),
            Fixed("appendonly", "yes", Durable),
            Fixed("save", "", Durable),
            Fixed("min-replicas-to-write", "0", Majority, "min-slaves-to-write"),
            Fixed("replica-read-only", "yes", alias: "slave-read-only"),
            Fixed("bind", facts.Bind),
            Fixed("port", Text(facts.ClientPort)),
            Fixed("dir", facts.DataFolder),
            Fixed("cluster-enabled", "yes"),
            Fixed("cluster-slot-stats-enabled", "no"),
            Fixed("databases", "1"),
            Fixed("io-threads", "1"),
            Fixed("timeout", "0"),
            Fixed("notify-keyspace-events", "", "keyspace notifications are not supported"),
            Fixed("requirepass", options.Password, "restart with --password"),
            Fixed("maxclients", Text(options.MaxClients), Restart("MaxClients")),
            Fixed("proto-max-bulk-len", Text(options.Limits.MaxBulkBytes), Restart("Limits:MaxBulkBytes")),
            Fixed("client-query-buffer-limit", Text(options.Limits.MaxCommandBytes), Restart("Limits:MaxCommandBytes")),
        ];
    }

    private static string Restart(string key) => $"set {ClientProtocolOptions.Section}:{key} and restart";
}
