using System.Globalization;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>Which operations of Redis, memcached, HTTP and SQL write, and which arguments of a Redis command are keys.</summary>
internal static class Operations
{
    /// <summary>The operation of a log that names none.</summary>
    public const string Read = "READ";

    private static readonly Dictionary<string, Operation> Known = new (string Names, Operation Operation)[]
    {
        ("""
         READ R HEAD OPTIONS TRACE CONNECT QUERY FIND LOOKUP GETS GAT GATS GET STRLEN GETRANGE SUBSTR GETBIT BITCOUNT BITPOS BITFIELD_RO TTL
         PTTL EXPIRETIME PEXPIRETIME TYPE DUMP HGET HMGET HGETALL HKEYS HVALS HLEN HEXISTS HSTRLEN HSCAN HRANDFIELD HTTL HPTTL HEXPIRETIME
         HPEXPIRETIME LRANGE LINDEX LLEN LPOS SMEMBERS SISMEMBER SMISMEMBER SCARD SRANDMEMBER SSCAN ZRANGE ZREVRANGE ZRANGEBYSCORE
         ZREVRANGEBYSCORE ZRANGEBYLEX ZREVRANGEBYLEX ZSCORE ZMSCORE ZRANK ZREVRANK ZCARD ZCOUNT ZLEXCOUNT ZSCAN ZRANDMEMBER XRANGE XREVRANGE
         XLEN XPENDING GEOPOS GEODIST GEOHASH GEOSEARCH GEORADIUS_RO GEORADIUSBYMEMBER_RO SORT_RO JSON.GET
         """, new(Layout.First)),
        ("""
         WRITE W PUT POST PATCH DELETE UPDATE INSERT UPSERT REMOVE ADD REPLACE CAS PREPEND STORE SET SETNX SETEX PSETEX GETSET GETDEL GETEX
         APPEND SETRANGE SETBIT BITFIELD INCR DECR INCRBY DECRBY INCRBYFLOAT DELIFEQ DELEX EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST MOVE
         RESTORE RESTORE-ASKING HSET HSETNX HMSET HDEL HINCRBY HINCRBYFLOAT HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HPERSIST HGETEX HSETEX
         HGETDEL LPUSH RPUSH LPUSHX RPUSHX LPOP RPOP LSET LREM LTRIM LINSERT SADD SREM SPOP ZADD ZREM ZINCRBY ZPOPMIN ZPOPMAX
         ZREMRANGEBYSCORE ZREMRANGEBYRANK ZREMRANGEBYLEX PFADD XADD XDEL XDELEX XTRIM XACK XACKDEL XCLAIM XAUTOCLAIM XSETID GEOADD JSON.SET
         JSON.DEL
         """, new(Layout.First, Written.All)),
        ("MGET EXISTS TOUCH WATCH SINTER SUNION SDIFF PFCOUNT", new(Layout.All)),
        ("DEL UNLINK", new(Layout.All, Written.All)),
        ("SINTERSTORE SUNIONSTORE SDIFFSTORE PFMERGE", new(Layout.All, Written.First)),
        ("BITOP", new(Layout.AllButFirst, Written.First)),
        ("MSET MSETNX", new(Layout.Pairs, Written.All)),
        ("MSETEX", new(Layout.CountedPairs, Written.All)),
        ("LCS", new(Layout.FirstTwo)),
        ("RENAME RENAMENX SMOVE LMOVE BLMOVE RPOPLPUSH BRPOPLPUSH", new(Layout.FirstTwo, Written.All)),
        ("ZRANGESTORE GEOSEARCHSTORE", new(Layout.FirstTwo, Written.First)),
        ("COPY", new(Layout.FirstTwo, Written.Second)),
        ("SORT GEORADIUS GEORADIUSBYMEMBER", new(Layout.FirstAndStore, Written.Second)),
        ("BLPOP BRPOP BZPOPMIN BZPOPMAX", new(Layout.AllButLast, Written.All)),
        ("JSON.MGET", new(Layout.AllButLast)),
        ("ZUNION ZINTER ZDIFF ZINTERCARD SINTERCARD", new(Layout.Counted)),
        ("LMPOP ZMPOP", new(Layout.Counted, Written.All)),

        // MONITOR logs a script's own commands too, so its writes are counted there.
        ("EVAL EVALSHA EVAL_RO EVALSHA_RO FCALL FCALL_RO", new(Layout.CountedAfterOne)),
        ("BLMPOP BZMPOP", new(Layout.CountedAfterOne, Written.All)),
        ("ZUNIONSTORE ZINTERSTORE ZDIFFSTORE", new(Layout.FirstAndCounted, Written.First)),
        ("XREAD", new(Layout.Streams)),
        ("XREADGROUP", new(Layout.Streams, Written.All)),
        ("OBJECT MEMORY XINFO", new(Layout.Second)),
        ("XGROUP", new(Layout.Second, Written.All)),
        ("MIGRATE", new(Layout.Migrate, Written.All)),
        ("""
         PING ECHO SELECT INFO AUTH HELLO CLIENT CLUSTER COMMAND COMMANDLOG CONFIG ACL DBSIZE DEBUG MULTI EXEC DISCARD UNWATCH FLUSHALL
         FLUSHDB SWAPDB KEYS SCAN CLUSTERSCAN RANDOMKEY SCRIPT FUNCTION PUBLISH SPUBLISH SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE
         PUNSUBSCRIBE SUNSUBSCRIBE PUBSUB QUIT RESET READONLY READWRITE ASKING REPLCONF REPLICAOF SLAVEOF ROLE SYNC PSYNC FAILOVER WAIT
         WAITAOF SAVE BGSAVE BGREWRITEAOF LASTSAVE SHUTDOWN SLOWLOG LATENCY MODULE MONITOR TIME LOLWUT HOTKEYS SENTINEL PFSELFTEST
         """, new(Layout.None)),
    }.SelectMany(group => group.Names.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(n => (n, group.Operation)))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Where a command's keys are among its arguments. "Counted" keys follow their number.</summary>
    private enum Layout
    {
        First, None, Second, FirstTwo, FirstAndStore, All, AllButFirst, AllButLast, Pairs,
        Counted, CountedPairs, CountedAfterOne, FirstAndCounted, Streams, Migrate,
    }

    private enum Written
    {
        None, All, First, Second,
    }

    public static bool IsKnown(string operation) => Known.ContainsKey(operation);

    /// <summary>An unknown operation counts as a read.</summary>
    public static bool IsWrite(string operation) =>
        Known.GetValueOrDefault(operation) is { Written: not Written.None, Layout: not Layout.FirstAndStore };

    /// <summary>Whether the first argument is the only key. That is assumed of an unknown command.</summary>
    public static bool HasOneKey(string command) => Known.GetValueOrDefault(command).Layout == Layout.First;

    /// <param name="words">A Redis command and its arguments.</param>
    public static KeyAccess[] KeysOf(List<string> words)
    {
        var (layout, written) = Known.GetValueOrDefault(words[0]);
        var keys = layout switch
        {
            Layout.None => [],
            Layout.First => words.Take(1..2),
            Layout.Second => words.Take(2..3),
            Layout.FirstTwo => words.Take(1..3),
            Layout.FirstAndStore => words.Take(1..2).Concat(After(2, "STORE").Concat(After(2, "STOREDIST")).Take(1)),
            Layout.All => words.Skip(1),
            Layout.AllButFirst => words.Skip(2),
            Layout.AllButLast => words.Take(1..^1),
            Layout.Pairs => words.Where((_, i) => i % 2 == 1),
            Layout.Counted => words.Skip(2).Take(Count(1)),
            Layout.CountedPairs => words.Skip(2).Where((_, i) => i % 2 == 0).Take(Count(1)),
            Layout.CountedAfterOne => words.Skip(3).Take(Count(2)),
            Layout.FirstAndCounted => words.Take(1..2).Concat(words.Skip(3).Take(Count(2))),
            Layout.Streams => After(1, "STREAMS").Take(After(1, "STREAMS").Count() / 2),
            _ => words.Take(3..4).Where(key => key.Length > 0).Concat(After(6, "KEYS")),
        };
        return [.. keys.Select((key, i) =>
            new KeyAccess(key, (written, i) is (Written.All, _) or (Written.First, 0) or (Written.Second, 1)))];

        int Count(int at) => int.TryParse(words.ElementAtOrDefault(at), CultureInfo.InvariantCulture, out var count) ? count : 0;

        IEnumerable<string> After(int from, string keyword) =>
            words.Skip(from).SkipWhile(word => !word.Equals(keyword, StringComparison.OrdinalIgnoreCase)).Skip(1);
    }

    private readonly record struct Operation(Layout Layout, Written Written = Written.None);
}
