namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// What COMMAND tells beyond the row of a command, in Redis's words: what is done to its keys, and how a client of a cluster spreads it over the shards and joins the
/// answers. What is not here says what follows from its flags, and gives no tips.
/// </summary>
internal static class CommandHints
{
    private const string Counted = "request_policy:multi_shard response_policy:agg_sum";
    private const string EveryShard = "request_policy:all_shards response_policy:all_succeeded";
    private const string Varies = "nondeterministic_output";

    private static readonly string[] Changed = ["RW access update"];
    private static readonly string[] Replaced = ["OW update"];
    private static readonly string[] Updated = ["RW update"];
    private static readonly string[] LookedFor = ["RO"];
    private static readonly string[] Removed = ["RM delete"];

    private static readonly Dictionary<string, string[]> KeyUses = new(StringComparer.Ordinal)
    {
        ["append"] = ["RW insert"], ["strlen"] = LookedFor, ["setrange"] = Updated, ["set"] = ["RW access update variable_flags"], ["setnx"] = ["OW insert"], ["setex"] = Replaced,
        ["psetex"] = Replaced, ["getset"] = Changed, ["getdel"] = ["RW access delete"], ["getex"] = Changed, ["mset"] = Replaced, ["msetnx"] = ["OW insert"], ["incr"] = Changed,
        ["decr"] = Changed, ["incrby"] = Changed, ["decrby"] = Changed, ["incrbyfloat"] = Changed, ["del"] = Removed, ["unlink"] = Removed, ["exists"] = LookedFor,
        ["type"] = LookedFor, ["touch"] = LookedFor, ["rename"] = ["RW access delete", "OW update"], ["renamenx"] = ["RW access delete", "OW insert"],
        ["copy"] = ["RO access", "OW update"], ["setbit"] = Changed, ["bitfield"] = ["RW access update variable_flags"], ["bitop"] = ["OW update", "RO access"], ["expire"] = Updated, ["pexpire"] = Updated, ["expireat"] = Updated, ["pexpireat"] = Updated, ["persist"] = Updated,
        ["object|encoding"] = LookedFor, ["object|freq"] = LookedFor, ["object|idletime"] = LookedFor, ["object|refcount"] = LookedFor, ["memory|usage"] = LookedFor,
    };

    private static readonly Dictionary<string, string> AllTips = new(StringComparer.Ordinal)
    {
        ["mget"] = "request_policy:multi_shard", ["mset"] = "request_policy:multi_shard response_policy:all_succeeded",
        ["msetnx"] = "request_policy:multi_shard response_policy:agg_min", ["del"] = Counted, ["unlink"] = Counted, ["exists"] = Counted, ["touch"] = Counted,
        ["keys"] = "request_policy:all_shards nondeterministic_output_order", ["scan"] = "nondeterministic_output request_policy:special",
        ["randomkey"] = "request_policy:all_shards nondeterministic_output", ["dbsize"] = "request_policy:all_shards response_policy:agg_sum",
        ["flushall"] = EveryShard, ["flushdb"] = EveryShard, ["function|flush"] = EveryShard, ["ping"] = EveryShard,
        ["wait"] = "request_policy:all_shards response_policy:agg_min", ["info"] = "nondeterministic_output request_policy:all_shards response_policy:special",
        ["config|set"] = "request_policy:all_nodes response_policy:all_succeeded", ["ttl"] = Varies, ["pttl"] = Varies, ["client|list"] = Varies, ["client|info"] = Varies,
        ["object|encoding"] = Varies, ["object|freq"] = Varies, ["object|idletime"] = Varies, ["object|refcount"] = Varies, ["cluster|nodes"] = Varies, ["cluster|slots"] = Varies,
        ["cluster|shards"] = Varies, ["cluster|info"] = Varies, ["cluster|links"] = Varies, ["cluster|getkeysinslot"] = Varies,
    };

    /// <summary>What is done to the keys: one set of words for all, or one for each.</summary>
    public static IEnumerable<string[]> OfKeys(CommandSpec spec) =>
        KeyUses.TryGetValue(spec.Name, out var uses) ? uses.Select(u => u.Split(' ')) : [spec.Has(CommandFlags.Write) ? ["RW", "update"] : ["RO", "access"]];

    /// <summary>Tips for clients.</summary>
    public static string[] Tips(CommandSpec spec) => AllTips.TryGetValue(spec.Name, out var tips) ? tips.Split(' ') : [];
}
