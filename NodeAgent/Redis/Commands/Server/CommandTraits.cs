using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>The flags, ACL categories and client tips of a command, in Redis's words and order.</summary>
internal static class CommandTraits
{
    private const string Varies = "nondeterministic_output";
    private const string AllNodes = "request_policy:all_nodes";
    private const string AllShards = "request_policy:all_shards";
    private const string MultiShard = "request_policy:multi_shard";
    private const string Scripts = "eval eval_ro evalsha evalsha_ro";

    private static readonly Dictionary<string, string> TipsByName = Index(
        (Varies, "client|list client|info cluster|slaves cluster|shards cluster|replicas cluster|nodes cluster|getkeysinslot"),
        (Varies, "cluster|slots cluster|info cluster|links object|freq object|idletime object|encoding object|refcount"),
        (Varies, "dump hrandfield hscan pttl spop srandmember sscan time ttl xadd xtrim zrandmember zscan"),
        ($"{Varies}_order", "command command|list command|info command|docs hgetall hkeys hvals sdiff sinter smembers sunion"),
        ($"{AllNodes} response_policy:all_succeeded", "config|set latency|reset script|flush script|load slowlog|reset"),
        ($"{Varies} {AllNodes} response_policy:special", "latency|latest latency|histogram latency|history latency|doctor"),
        ($"{AllNodes} {Varies}", "slowlog|get"),
        ($"{AllNodes} response_policy:agg_sum {Varies}", "slowlog|len"),
        ($"{AllShards} response_policy:agg_sum", "dbsize"),
        ($"{AllShards} response_policy:agg_min", "wait"),
        ($"{AllShards} response_policy:agg_logical_and", "script|exists"),
        ($"{AllShards} response_policy:all_succeeded", "flushall flushdb function|flush ping"),
        ($"{AllShards} response_policy:one_succeeded", "script|kill"),
        ($"{Varies} {AllShards} response_policy:special", "info memory|stats"),
        ($"{AllShards} {Varies}_order", "keys"),
        ($"{AllShards} {Varies}", "randomkey"),
        ($"{Varies} request_policy:special", "scan"),
        (MultiShard, "mget"),
        ($"{MultiShard} response_policy:agg_sum", "del exists touch unlink"),
        ($"{MultiShard} response_policy:all_succeeded", "mset"),
        ($"{MultiShard} response_policy:agg_min", "msetnx"));

    /// <summary>The category of the commands that do not have their group's; empty if they have none.</summary>
    private static readonly Dictionary<string, string> CategoryByName = Index(
        ("connection", "asking readonly readwrite wait"),
        ("keyspace", "dbsize flushall flushdb restore-asking"),
        ("admin", "role"),
        ("", "memory|usage pubsub|help"));

    // NoMulti is left out: a node refuses more commands inside MULTI than Redis flags.
    private static readonly (string Name, Func<CommandSpec, bool> Holds)[] FlagRules =
    [
        ("write", Has(CommandFlags.Write)), ("readonly", Has(CommandFlags.ReadOnly)), ("denyoom", Has(CommandFlags.DenyOom)),
        ("admin", Has(CommandFlags.Admin)), ("pubsub", spec => GroupCategory(spec) == "pubsub"), ("noscript", Has(CommandFlags.NoScript)),
        ("blocking", IsBlocking), ("loading", Has(CommandFlags.Loading)), ("stale", Has(CommandFlags.Stale)),
        ("skip_monitor", IsOneOf(Scripts)), ("skip_slowlog", IsOneOf("exec")), ("asking", Has(CommandFlags.Asking)),
        ("fast", Has(CommandFlags.Fast)), ("no_auth", Has(CommandFlags.NoAuth)), ("no_mandatory_keys", IsOneOf(Scripts)),
        ("movablekeys", spec => spec.MovableKeys is not null),
        ("allow_busy", IsOneOf("auth discard hello multi quit reset script|kill unwatch watch")),
    ];

    public static IReadOnlyList<string> AllCategories { get; } =
    [
        "keyspace", "read", "write", "set", "sortedset", "list", "hash", "string", "bitmap", "hyperloglog", "geo", "stream", "pubsub",
        "admin", "fast", "slow", "blocking", "dangerous", "connection", "transaction", "scripting",
    ];

    /// <summary>All commands, each followed by its subcommands.</summary>
    public static IEnumerable<CommandSpec> Rows(CommandTable table) => table.All.SelectMany(spec => spec.Subcommands.Prepend(spec));

    /// <summary>The row that COMMAND lists for a call; null if the command or its subcommand is unknown.</summary>
    public static CommandSpec? RowOf(CommandTable table, CommandArgs call) =>
        table.Find(call[0]) is var spec && spec is { Subcommands.Count: > 0 } && call.Count > 1 ? spec.Subcommand(call[1]) : spec;

    public static IEnumerable<string> Flags(CommandSpec spec) => FlagRules.Where(rule => rule.Holds(spec)).Select(rule => rule.Name);

    /// <summary>Without the "@".</summary>
    public static IEnumerable<string> Categories(CommandSpec spec)
    {
        var own = GroupCategory(spec);
        return AllCategories.Where(category => category == own || category switch
        {
            "read" => spec.Has(CommandFlags.ReadOnly) && own != "scripting",
            "write" => spec.Has(CommandFlags.Write),
            "admin" => spec.Has(CommandFlags.Admin),
            "fast" => spec.Has(CommandFlags.Fast),
            "slow" => !spec.Has(CommandFlags.Fast),
            "blocking" => IsBlocking(spec),
            "dangerous" => spec.Has(CommandFlags.Dangerous) || spec.Has(CommandFlags.Admin),
            _ => false,
        });
    }

    /// <summary>How a cluster client spreads the command over the nodes and joins the replies.</summary>
    public static string[] Tips(CommandSpec spec) => TipsByName.TryGetValue(spec.Name, out var tips) ? tips.Split(' ') : [];

    /// <summary>Maps each of the blank-separated command names to the value of its row.</summary>
    public static Dictionary<string, string> Index(params (string Value, string Names)[] rows) =>
        rows.SelectMany(row => row.Names.Split(' ').Select(name => (name, row.Value))).ToDictionary(StringComparer.Ordinal);

    private static string GroupCategory(CommandSpec spec) => CategoryByName.GetValueOrDefault(spec.Name) ?? spec.Group switch
    {
        _ when spec.Name.Split('|')[0] == "command" => "connection",
        _ when spec.Subcommands.Count > 0 => "",
        "generic" => "keyspace",
        "sorted-set" => "sortedset",
        "transactions" => "transaction",
        var group => group,
    };

    // XREAD's own row does not block: it picks one that does when it is given BLOCK.
    private static bool IsBlocking(CommandSpec spec) => spec.Has(CommandFlags.Blocking) || spec.Name == "xread";

    private static Func<CommandSpec, bool> Has(CommandFlags flag) => spec => spec.Has(flag);

    private static Func<CommandSpec, bool> IsOneOf(string names) => spec => names.Split(' ').Contains(spec.Name);
}
