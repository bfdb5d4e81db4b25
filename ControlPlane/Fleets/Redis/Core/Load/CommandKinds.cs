using System.Collections.Frozen;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>What a command's name says about its keys. Names are those of INFO commandstats, such as "cluster|nodes".</summary>
internal static class CommandKinds
{
    private static readonly FrozenSet<string> Keyless = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "acl", "asking", "auth", "bgrewriteaof", "bgsave", "client", "cluster", "command", "commandlog", "config", "dbsize", "debug",
        "echo", "flushall", "flushdb", "function", "hello", "hotkeys", "info", "keys", "lastsave", "latency", "lolwut", "memory", "migrate",
        "module", "monitor", "ping", "psubscribe", "psync", "publish", "pubsub", "punsubscribe", "quit", "randomkey", "readonly",
        "readwrite", "replconf", "reset", "restore-asking", "role", "save", "scan", "script", "select", "slowlog", "subscribe", "sync",
        "time", "unsubscribe", "wait", "waitaof", "backup", "pfselftest", "bless|scan", "himport|prepare", "himport|discard",
        "himport|discardall");

    /// <summary>Its cost stays on the server when slots leave. A search index spans all of them.</summary>
    public static bool IsKeyless(string command) => Keyless.Contains(command) || Keyless.Contains(command.Split('|')[0])
        || IsBatched(command) || command.StartsWith("ft.", StringComparison.OrdinalIgnoreCase);

    /// <summary>ShardConsole's own polls send it in large batches.</summary>
    public static bool IsBatched(string command) =>
        command is "cluster|countkeysinslot" or "cluster|getkeysinslot" or "memory|usage" or "object|idletime" or "object|freq";

    /// <summary>The number of commands with keys between two replies to INFO.</summary>
    public static long KeyedCalls(ServerInfo before, ServerInfo after) => Math.Max(
        0, after.Number("total_commands_processed") - before.Number("total_commands_processed")
            - after.CallsSince(before).Where(command => IsKeyless(command.Name)).Sum(command => command.Calls));

    /// <summary>The index of a request's first key; -1 without one. Other arguments may be passwords, and must never be kept.</summary>
    /// <param name="words">The request's first words, in upper case.</param>
    public static int KeyPosition(List<string> words) => (words switch
    {
        ["EVAL" or "EVALSHA" or "EVAL_RO" or "EVALSHA_RO" or "FCALL" or "FCALL_RO", _, var keys, ..] => keys == "0" ? -1 : 3,
        ["XREAD", ..] => AfterStreams(words, 1),

        // A group or a consumer may be named STREAMS.
        ["XREADGROUP", ..] => AfterStreams(words, 4),
        ["BITROAROP", ..] or ["BLESS", "SET" or "GET" or "CLEAR", ..] or ["HIMPORT", "SET", ..] => 2,
        ["BLESS" or "HIMPORT" or "EXEC" or "SENTINEL", ..] => -1,
        ["BLMPOP" or "BZMPOP", ..] => 3,
        ["BITOP" or "LMPOP" or "ZMPOP" or "SINTERCARD" or "ZDIFF" or "ZINTER" or "ZINTERCARD" or "ZUNION", ..] => 2,
        ["SDIFFCARD" or "SUNIONCARD" or "MSETEX" or "OBJECT" or "PFDEBUG" or "XGROUP" or "XINFO", ..] => 2,
        ["FAILOVER" or "REPLICAOF" or "SLAVEOF" or "SFLUSH" or "SHUTDOWN" or "SWAPDB" or "TRIMSLOTS", ..] => -1,
        ["EVAL" or "EVALSHA" or "EVAL_RO" or "EVALSHA_RO" or "FCALL" or "FCALL_RO" or "CLUSTERSCAN", ..] => -1,
        [var command, ..] when !IsKeyless(command) => 1,
        _ => -1,
    }) is var position && position < words.Count ? position : -1;

    private static int AfterStreams(List<string> words, int from) =>
        from < words.Count && words.IndexOf("STREAMS", from) is > 0 and var streams ? streams + 1 : -1;
}
