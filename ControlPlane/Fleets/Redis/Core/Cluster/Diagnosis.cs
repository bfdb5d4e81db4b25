using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Finds what each server lacks for watching and for moves, and the line that mends it.</summary>
internal static class Diagnosis
{
    /// <summary>The right to read keys, which MEMORY USAGE needs.</summary>
    public const string KeyAccess = "%R~*";

    /// <summary>The right to all databases, which Valkey's migration commands need.</summary>
    public const string AllDatabases = "alldbs";

    public const string CancelRight = "cluster|cancelslotmigrations";
    public const string FunctionsRight = "function|list";

    /// <summary>One line: the node, its problem and the remedy.</summary>
    public static string Describe(Server server, Finding finding) =>
        $"{server.Name}: {finding.Problem}{(Allowed(server, finding).Fix is { } fix ? $" Fix: {fix}" : "")}";

    /// <summary>The finding without a fix that the server's provider forbids.</summary>
    public static Finding Allowed(Server server, Finding finding) =>
        server.IsManaged && finding.Fix?.StartsWith("--", StringComparison.Ordinal) == false ? finding with { Fix = null } : finding;

    /// <summary>The ACL rule that grants a command or key access.</summary>
    public static string Rule(string right) => right is KeyAccess or AllDatabases ? right : $"+{right}";

    public static string NotOffered(string right) =>
        "The service does not offer "
        + $"{(right is KeyAccess or AllDatabases ? "access to all keys" : right.Replace('|', ' ').ToUpperInvariant())}.";

    /// <summary>Why a server's load per slot is not measured; null if it is.</summary>
    public static Finding? Stats(Server server, string user) => server.Latest?.Setup.Stats switch
    {
        SlotStats.Disabled when server.IsManaged =>
            new(FindingLevel.Watching, "Slot statistics are off. Turn cluster-slot-stats-enabled on, if the service has that parameter."),
        SlotStats.Denied or SlotStats.Unsupported when server.IsManaged =>
            new(FindingLevel.Note, $"{NotOffered("cluster|slot-stats")} Only each server's total load is measured."),
        SlotStats.Disabled => new(FindingLevel.Watching, "Slot statistics are off. Enable them in the configuration file too.",
            server.Run($"CONFIG SET cluster-slot-stats-enabled {(NamesStatistics(server.Latest.Info) ? "\"cpu net\"" : "yes")}")),
        SlotStats.Denied => Right(server, user, "cluster|slot-stats", FindingLevel.Watching),
        SlotStats.Unsupported => new(
            FindingLevel.Watching, $"{server.Latest.Info.Version} has no load per slot. That needs Valkey 8.0, Redis 8.2 or later.")
        {
            NeedsUpgrade = true,
        },
        _ => null,
    };

    /// <summary>Why a server cannot connect to other nodes to migrate slots; null if nothing is known against it.</summary>
    public static Finding? Link(Server server, Topology topology) => server.Now?.Setup switch
    {
        { Dialect: MigrationDialect.Export, HasPrimaryAuth: false } when topology.Servers.Any(s => s.Now?.Setup.RequiresAuth == true) =>
            new(FindingLevel.Moves, "primaryauth is not set, so this node cannot authenticate to the target of a move. "
                + "With ACL users, set primaryuser too.", server.Run("CONFIG SET primaryauth PASSWORD")),
        { Readiness: { } readiness } when readiness.BreaksLink(server.Now.Info) => OfLinkUser(server, readiness, FindingLevel.Moves),
        { Readiness.NeedsDefaultUser: true } =>
            new(FindingLevel.Moves, "Valkey 9.0.0 exports slots as the default user, who may not. Upgrade it, or grant that.",
                server.Run("ACL SETUSER default '+cluster|syncslots'")),
        { Dialect: not MigrationDialect.None, LacksTlsReplication: true } =>
            new(FindingLevel.Moves, "tls-replication is off, so this node cannot migrate slots to or from a TLS port.",
                server.Run("CONFIG SET tls-replication yes")),
        _ => null,
    };

    /// <summary>Why a server would start no migration; null if nothing is known against it.</summary>
    public static Finding? Start(Server server, string user) => server.Latest?.Setup.Readiness switch
    {
        { Refusal: { } refusal } => new(FindingLevel.Moves, $"It refuses migrations: {refusal.TrimEnd('.')}."),
        { DeniedRight: { } right } => Right(server, user, right, FindingLevel.Moves),
        _ => null,
    };

    /// <summary>A setting that a move depends on cannot be read.</summary>
    public static Finding Unchecked(Server server, string user, string setting) => new(
        FindingLevel.Moves, $"Its {setting} cannot be checked without CONFIG GET.", server.Run($"ACL SETUSER {user} '+config|get'"));

    /// <summary>The first mark of a key-by-key migration on a server; null if it has none.</summary>
    public static Finding? OpenSlot(Server server) => server.Now?.Self.OpenSlots is [var open, ..] all
        ? new(FindingLevel.Moves, $"Slot {open.Slot} is marked as {(open.IsImporting ? "importing" : "migrating")}"
            + $"{(all.Length > 1 ? $", and {all.Length - 1} more are open" : "")}. Let the key-by-key migration finish, or repair it.",
            server.Line.IsPrimary ? server.Now.Cli("fix")
                : $"CLUSTER SETSLOT {open.Slot} STABLE, on this replica's primary")
        : null;

    public static Finding Right(Server server, string user, string right, FindingLevel level) =>
        server.IsManaged ? new(FindingLevel.Note, NotOffered(right))
        : new(level, $"User {user} lacks the permission {Rule(right)}.{WatchRights.TradeOff(right)}",
            server.Run($"ACL SETUSER {user} '{Rule(right)}'"));

    /// <param name="user">The ACL user that ShardConsole signs in as.</param>
    public static IEnumerable<Finding> Of(Server server, Topology topology, string user)
    {
        if (server.PollError != PollError.None)
        {
            return [new(FindingLevel.Watching, "The server answers polls with an error, so its load is not measured.")];
        }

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
            Stats(server, user), Start(server, user), Link(server, topology), OpenSlot(server),
            now.Setup.Readiness is { LinkLacks: [_, ..] } readiness && !readiness.BreaksLink(now.Info)
                ? OfLinkUser(server, readiness, FindingLevel.Note) : null,
            now.Setup.Dialect != MigrationDialect.None ? null : new(
                FindingLevel.Note, $"{now.Info.Version} has no atomic slot migration (Valkey 9, Redis 8.4), so plans are advice."),
            !now.Setup.SyncsWhenEmptied ? null : new(
                FindingLevel.Note,
                "This server allows replica migration. A drain or a scale-in turns that off on it, and needs +config|set for that.",
                server.Run("CONFIG SET cluster-allow-replica-migration no")),
            now.Users is not null || now.Setup.Dialect == MigrationDialect.None ? null : new(
                FindingLevel.Note, "Without ACL LIST, a move is not checked for users that its target lacks.",
                server.Run($"ACL SETUSER {user} '+acl|list'")),
            Overflows(server, now.Info),
            .. ReplicaMemory.Differences(server, topology),
            !now.Info.LacksErrorCodes ? null : new(
                FindingLevel.Note, "The server has seen over 128 error codes and stopped counting them, so its errors are unknown.",
                server.Run("CONFIG RESETSTAT")),
            server.HasMemoryLimit ? null : new(
                FindingLevel.Risk,
                "Its memory limit is unknown, and a container may have far less than its machine. Without one there is no "
                + "scale-in, and policies approve fewer moves. State it under Settings, Servers, or set maxmemory.",
                server.Run("CONFIG SET maxmemory BYTES")),
            !server.IsManaged || server.Stated.NetworkBytesPerSecond is not null ? null : new(
                FindingLevel.Note, "A small instance may sustain less than 1 Gbit/s. State its network under Settings, Servers."),
            .. now.Setup.Denied.Select(right => Right(server, user, right, LevelOf(right, now.Setup))),
            now.Setup is not { Dialect: MigrationDialect.Export, DeniedJobList: null } ? null : now.Setup.MayCancel switch
            {
                false => Right(server, user, CancelRight, FindingLevel.Moves),
                null => new(FindingLevel.Note, $"The permission {Rule(CancelRight)} cannot be checked without ACL DRYRUN.",
                    server.Run($"ACL SETUSER {user} '{Rule(CancelRight)}' '+acl|dryrun'")),
                _ => null,
            },
        ];
        return found.OfType<Finding>();
    }

    private static Finding OfLinkUser(Server server, MoveReadiness readiness, FindingLevel level) => new(
        level, $"The primaryuser {readiness.LinkUser} may not migrate slots: it may not run "
            + $"{string.Join(", ", readiness.LinkLacks.Take(3))}"
            + $"{(readiness.LinkLacks.Length > 3 ? " and other writes" : "")} on every key.",
        server.Run($"ACL SETUSER {readiness.LinkUser} {MoveReadiness.LinkRules}"));

    // The doctor's command has only one poll, and so only the counts since the start.
    private static Finding? Overflows(Server server, ServerInfo info) =>
        (info.Number("sync_full"), info.Number("client_output_buffer_limit_disconnections")) is ( > 3 and var syncs, > 2 and var dropped)
            ? new(FindingLevel.Note, $"Since its start, it has served {syncs} full syncs, and dropped {dropped} connections for their "
                + "output buffer. Bursts of writes may overrun its replicas' limit.", server.Run("CONFIG GET client-output-buffer-limit"))
            : null;

    // Since 8.6, Redis takes a list of statistics, and "yes" only at its start.
    private static bool NamesStatistics(ServerInfo info) => !info.IsValkey && info.Release >= new Version(8, 6);

    private static FindingLevel LevelOf(string right, NodeSetup setup) => right switch
    {
        "cluster|countkeysinslot" when setup.Stats is SlotStats.Denied or SlotStats.Unsupported => FindingLevel.Watching,
        "hotkeys" or "config|get" or "slowlog|get" or "commandlog|get" or "object|idletime" or "object|freq" => FindingLevel.Note,
        "client|list" or "acl|log" => FindingLevel.Note,
        _ => FindingLevel.Moves,
    };
}
