using System.Collections.Frozen;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>
/// What a command means for a move, by its name in INFO commandstats. A command that is not listed counts as a write that the engine
/// may fail to forward. MoveFidelityTests checks the lists against real servers.
/// </summary>
internal static class CommandCatalog
{
    /// <summary>XREADGROUP is missing, because servers do not forward the count of a repeated delivery.</summary>
    private const string ProvenOnBoth = """
        append bitfield bitop blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin copy decr decrby del expire expireat geoadd
        georadius georadiusbymember geosearchstore getdel getex getset hdel hexpire hexpireat hgetdel hgetex hincrby hincrbyfloat hmset
        hpersist hpexpire hpexpireat hset hsetex hsetnx incr incrby incrbyfloat linsert lmove lmpop lpop lpush lpushx lrem lset ltrim mset
        msetex msetnx persist pexpire pexpireat pfadd pfmerge psetex rename renamenx restore restore-asking rpop rpoplpush rpush rpushx
        sadd sdiffstore set setbit setex setnx setrange sinterstore smove sort spop srem sunionstore unlink xack xadd xautoclaim xclaim
        xdel xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|destroy xgroup|setid xsetid xtrim zadd zdiffstore
        zincrby zinterstore zmpop zpopmax zpopmin zrangestore zrem zremrangebylex zremrangebyrank zremrangebyscore zunionstore
        """;

    private static readonly FrozenSet<string> ProvenOnValkey = Set($"{ProvenOnBoth} delifeq");

    private static readonly FrozenSet<string> ProvenOnRedis = Set($"""
        {ProvenOnBoth} ardel ardelrange arinsert armset arring arseek arset delex increx xcfgset xidmprecord xnack
        """);

    /// <summary>Reads, and commands about no key. A flush ends a running job, and a script's commands are counted by themselves.</summary>
    private static readonly FrozenSet<string> Harmless = Set("""
        acl arcount arget argetrange argrep arinfo arlastitems arlen armget arnext arop arscan asking auth backup bgrewriteaof bgsave
        bitcount bitfield_ro bitpos client cluster clusterscan command commandlog config dbsize debug digest discard dump echo eval
        eval_ro evalsha evalsha_ro exec exists expiretime failover fcall fcall_ro flushall flushdb function geodist geohash geopos
        georadius_ro georadiusbymember_ro geosearch get getbit getrange hello hexists hexpiretime hget hgetall hkeys hlen hmget hotkeys
        hpexpiretime hpttl hrandfield hscan hstrlen httl hvals info keys lastsave latency lcs lindex llen lolwut lpos lrange memory mget
        module monitor multi object pexpiretime pfcount pfselftest ping psubscribe psync pttl publish pubsub punsubscribe quit randomkey
        readonly readwrite replconf replicaof reset role save scan scard script sdiff sdiffcard select sexpiretime shutdown sinter
        sintercard sismember slaveof slowlog smembers smismember sort_ro spexpiretime spttl spublish srandmember sscan ssubscribe strlen
        sttl subscribe substr sunion sunioncard sunsubscribe sync time touch trimslots ttl type unsubscribe unwatch wait waitaof watch
        xinfo xlen xpending xrange xread xrevrange zcard zcount zdiff zinter zintercard zlexcount zmscore zrandmember zrange zrangebylex
        zrangebyscore zrank zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion
        """);

    private static readonly FrozenSet<string> OnlyAdding = Set("""
        append decr decrby geoadd hincrby hincrbyfloat hmset hset hsetnx incr incrby incrbyfloat lpush mset msetnx pfadd psetex rpush
        sadd set setbit setex setnx setrange xadd zadd zincrby
        """);

    private static readonly FrozenSet<string> OfManyKeys = Set("del unlink mset msetex msetnx");

    public static IReadOnlyList<string> Scripts { get; } = ["eval", "eval_ro", "evalsha", "evalsha_ro", "fcall", "fcall_ro"];

    public static IReadOnlyList<string> ConsumerGroups { get; } =
        ["xreadgroup", "xack", "xackdel", "xnack", "xclaim", "xautoclaim", "xgroup|create"];

    /// <summary>The writes that the test has seen arrive during a move. <see cref="EngineDefects"/> has the exceptions.</summary>
    public static IReadOnlySet<string> ProvenOn(ServerInfo server) => server.IsValkey ? ProvenOnValkey : ProvenOnRedis;

    public static bool IsHarmless(string command) => command != "cluster|flushslot" && Harmless.Contains(command.Split('|')[0]);

    public static bool MayRemoveKeys(string command) => !OnlyAdding.Contains(command);

    /// <summary>One call can add or remove any number of keys.</summary>
    public static bool MayChangeManyKeys(string command, ServerInfo server) =>
        OfManyKeys.Contains(command) || !ProvenOn(server).Contains(command);

    /// <summary>The commands in which Redis expresses a copy, and the writes that it forwards under another name.</summary>
    public static IReadOnlyList<string> OfCopy(ServerInfo redis)
    {
        string[] always =
        [
            "select", "function", "restore", "set", "rpush", "sadd", "zadd", "hmset", "hpexpireat", "pexpireat", "xadd", "xsetid", "xgroup",
            "xclaim", "del", "unlink", "hdel", "hset", "hsetex", "hpersist", "persist", "srem", "lpop", "rpop", "lmove", "zpopmin",
            "zpopmax", "xack",
        ];
        return redis.Release >= new Version(8, 8) ? [.. always, "armset", "arseek", "xcfgset", "xidmprecord", "xnack"] : always;
    }

    private static FrozenSet<string> Set(string names) =>
        names.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.OrdinalIgnoreCase);
}
