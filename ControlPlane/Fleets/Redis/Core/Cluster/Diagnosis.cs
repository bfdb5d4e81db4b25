using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Finds what each server lacks for watching and for moves, and the line that mends it.</summary>
internal static class Diagnosis
{
    /// <summary>The right to read keys, which MEMORY USAGE needs.</summary>
    public const string KeyAccess = "%R~*";

    /// <summary>The right to all databases, which Valkey's migration commands need.</summary>
    public const string AllDatabases = "alldbs";

    /// <param name="user">The ACL user that ShardConsole signs in as.</param>
    public static IReadOnlyList<NodeDiagnosis> Of(Topology topology, string user) =>
    [
        .. topology.Servers.Select(s => new NodeDiagnosis(
            s.Name, s.Line.IsPrimary ? "primary" : s.Line.PrimaryId is null ? "unknown" : "replica", s.Now?.Info.Version ?? "",
            [.. Findings(s, topology, user).OrderByDescending(f => f.Level)])),
    ];

    /// <summary>The ACL rule that grants a command or key access.</summary>
    public static string Rule(string right) => right is KeyAccess or AllDatabases ? right : $"+{right}";

    /// <summary>Why a server's load per slot is not measured; null if it is.</summary>
    public static Finding? Stats(Server server, string user) => server.Latest?.Setup.Stats switch
    {
        SlotStats.Disabled => new(FindingLevel.Watching, "Slot statistics are off. Enable them in the configuration file too.",
            server.Run($"CONFIG SET cluster-slot-stats-enabled {(server.Latest.Info.IsValkey ? "yes" : "\"cpu net\"")}")),
        SlotStats.Denied => Right(server, user, "cluster|slot-stats", FindingLevel.Watching),
        SlotStats.Unsupported => new(
            FindingLevel.Watching, $"{server.Latest.Info.Version} has no load per slot. That needs Valkey 8.0, Redis 8.2 or later."),
        _ => null,
    };

    /// <summary>Why a server cannot connect to other nodes to migrate slots; null if nothing is known against it.</summary>
    public static Finding? Link(Server server, Topology topology) => server.Now?.Setup switch
    {
        { Dialect: MigrationDialect.Export, HasPrimaryAuth: false } when topology.Servers.Any(s => s.Now?.Setup.RequiresAuth == true) =>
            new(FindingLevel.Moves, "primaryauth is not set, so this node cannot authenticate to the target of a move. "
                + "With ACL users, set primaryuser too.", server.Run("CONFIG SET primaryauth PASSWORD")),
        { Dialect: MigrationDialect.Export, WeakPrimaryUser: { } user } =>
            new(FindingLevel.Moves, $"The primaryuser {user} may not migrate slots.",
                server.Run($"ACL SETUSER {user} '+cluster|syncslots' +select +@write '~*'")),
        { Dialect: not MigrationDialect.None, LacksTlsReplication: true } =>
            new(FindingLevel.Moves, "tls-replication is off, so this node cannot migrate slots to or from a TLS port.",
                server.Run("CONFIG SET tls-replication yes")),
        _ => null,
    };

    /// <summary>Valkey issue 4545: with I/O threads, moves of slots under heavy writes fail and can leave a fork behind.</summary>
    public static Finding? IoThreads(Server server) => server.Now is { Setup.Dialect: MigrationDialect.Export, Info.HasIoThreads: true }
        ? new(FindingLevel.Moves, "I/O threads are on. Moving slots that take many writes from such a node can fail and leave a fork "
            + "that blocks BGSAVE. Turn them off, or accept the risk with --allow-io-threads.", server.Run("CONFIG SET io-threads 1"))
        : null;

    /// <summary>The first mark of a key-by-key migration on a server; null if it has none.</summary>
    public static Finding? OpenSlot(Server server) => server.Now?.Self.OpenSlots is [var open, ..] all
        ? new(FindingLevel.Moves, $"Slot {open.Slot} is marked as {(open.IsImporting ? "importing" : "migrating")}"
            + $"{(all.Length > 1 ? $", and {all.Length - 1} more are open" : "")}. Let the key-by-key migration finish, or repair it.",
            server.Line.IsPrimary ? $"{server.Now.Info.Cli} --cluster fix {server.Now.Address}"
                : $"CLUSTER SETSLOT {open.Slot} STABLE, on this replica's primary")
        : null;

    public static Finding Right(Server server, string user, string right, FindingLevel level) =>
        new(level, $"User {user} lacks the permission {Rule(right)}.", server.Run($"ACL SETUSER {user} '{Rule(right)}'"));

    private static IEnumerable<Finding> Findings(Server server, Topology topology, string user)
    {
        if (server.Now is not { } now)
        {
            var map = server.Line.Addresses.Select(a => $"--redis-map {a}=HOST:PORT").FirstOrDefault();
            return server.HasFailed
                ? [new(FindingLevel.Watching, $"The cluster lists it as failed: {server.Error} Restart it, or forget it on every node.",
                    $"CLUSTER FORGET {server.Id}")]
                : [new(FindingLevel.Watching, server.Error, server.Error.Contains("--redis-map", StringComparison.Ordinal) ? map : null)];
        }

        Finding?[] found =
        [
            Stats(server, user), Link(server, topology), IoThreads(server), OpenSlot(server),
            now.IsClusterOk
                ? null : new(FindingLevel.Moves, "The server reports cluster_state:fail.", $"{now.Info.Cli} --cluster check {now.Address}"),
            now.Setup.Dialect != MigrationDialect.None ? null : new(
                FindingLevel.Note, $"{now.Info.Version} has no atomic slot migration (Valkey 9, Redis 8.4), so plans are advice."),
            .. now.Setup.Denied.Select(right => Right(server, user, right, LevelOf(right, now.Setup))),
            .. now.Setup.Unchecked.Select(right => new Finding(FindingLevel.Note,
                $"The permission {Rule(right)} was not checked, because trying it would cancel running migrations.",
                server.Run($"ACL DRYRUN {user} {right.Replace('|', ' ')}"))),
        ];
        return found.OfType<Finding>();
    }

    private static FindingLevel LevelOf(string right, NodeSetup setup) => right switch
    {
        "cluster|countkeysinslot" when setup.Stats is SlotStats.Denied or SlotStats.Unsupported => FindingLevel.Watching,
        "hotkeys" or "config|get" => FindingLevel.Note,
        _ => FindingLevel.Moves,
    };
}
