using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>The one table of the known defects of the engines' atomic migration. The jobs, the doctor and the manual use it.</summary>
internal static class EngineDefects
{
    /// <summary>With this many ended jobs, a pipelined write costs a third more.</summary>
    public const int MostEndedJobs = 200;

    /// <summary>Valkey's pull requests 4920 and 4952.</summary>
    private static readonly Version[] DatabaseFixes = [new(9, 0, 7), new(9, 1, 3), new(9, 2, 0)];

    /// <summary>Valkey's pull requests 4973, 5143 and 5190.</summary>
    private static readonly Version[] ImportFixes = [new(9, 0, 9), new(9, 1, 5), new(9, 2, 2)];

    /// <summary>Redis's pull requests 15937 and 16176.</summary>
    private static readonly Version[] RedisFixes = [new(8, 12, 0)];

    /// <summary>The hold keeps the streams as they were inspected. Slots that have such entries stay.</summary>
    public static readonly IReadOnlyList<HeldDefect> DroppedPendingEntries =
    [
        new(ServerEngine.Valkey, "drops the pending entries of deleted stream messages", ImportFixes, "has consumer groups", RunsGroups),
        new(
            ServerEngine.Redis, "drops the pending entries of deleted messages from streams of over 512 messages", [],
            "has consumer groups", RunsGroups),
    ];

    /// <summary>Holding does not help, since the former owner goes on accepting the command.</summary>
    public static readonly RefusedDefect UnroutedMsetex = new(
        ServerEngine.Valkey, "neither forwards MSETEX nor redirects it after a move", [new(9, 1, 5), new(9, 2, 0)],
        "stop using MSETEX, then run CONFIG RESETSTAT", DefectTriggers.Msetex);

    public static readonly RefusedDefect IoThreads = new(
        ServerEngine.Valkey, "can fail a move under heavy writes, and leave a fork that blocks BGSAVE",
        [new(9, 0, 6), new(9, 1, 2), new(9, 2, 0)], "turn I/O threads off, or accept the risk with --allow-io-threads",
        DefectTriggers.IoThreads);

    public static readonly RefusedDefect RejectedWrites = new(
        ServerEngine.Redis, "skips the keys of a move that min-replicas-to-write rejects, as when a replica reconnects", RedisFixes,
        "set min-replicas-to-write to 0 on every primary while slots move", DefectTriggers.MinReplicas);

    public static readonly RefusedDefect SkippedCommands = new(
        ServerEngine.Redis, "skips the keys of a move that need a renamed or disabled command", RedisFixes,
        "remove the rename-command lines, and restrict clients with ACL rules", DefectTriggers.MissingCommands);

    public static readonly RefusedDefect UnreplicatedEvictions = new(
        ServerEngine.Valkey, "does not replicate what a move makes its target evict, so a failover would bring those keys back",
        DatabaseFixes, "raise the target's maxmemory", DefectTriggers.FullTarget);

    public static readonly IReadOnlyList<EngineDefect> All =
    [
        new HeldDefect(
            ServerEngine.Valkey, "does not forward the commands of a transaction that follow a script without a shebang", [],
            "runs transactions and scripts", (info, _) => info.HasRun("exec") && CommandCatalog.Scripts.Any(info.HasRun)),
        new HeldDefect(ServerEngine.Redis, "does not forward MSETEX", RedisFixes, "runs MSETEX", (info, _) => info.HasRun("msetex")),
        new HeldDefect(
            ServerEngine.Valkey, "can forward writes to the wrong database", DatabaseFixes, "uses several databases",
            (info, setup) => info.HasOtherDatabases || (setup.Databases > 1 && info.HasRun("select"))),
        new HeldDefect(
            ServerEngine.Valkey, "does not forward every eviction of a source", DatabaseFixes, "is a full cache",
            (info, _) => IsFullCache(info)),
        .. DroppedPendingEntries,
        UnroutedMsetex,
        new RefusedDefect(
            ServerEngine.Redis, "lets a script write with MSETEX to slots that have moved away", RedisFixes,
            "stop using MSETEX, then run CONFIG RESETSTAT", DefectTriggers.MsetexAndScripts),
        new RefusedDefect(
            ServerEngine.Valkey, "can replicate writes to the wrong database while it receives slots", DatabaseFixes,
            "keep the keys of both primaries in database 0", DefectTriggers.ReplicatedDatabases),
        UnreplicatedEvictions,
        RejectedWrites,
        SkippedCommands,
        new RefusedDefect(
            ServerEngine.Valkey, "leaves imported keys out of an AOF that it rewrites without the RDB preamble", [],
            "turn aof-use-rdb-preamble on", DefectTriggers.PlainAof),
        new RefusedDefect(
            ServerEngine.Valkey, "crashes on a replica that syncs with repl-diskless-load swapdb during a move", ImportFixes,
            "choose another repl-diskless-load", DefectTriggers.SwappingReplicas),
        new RefusedDefect(
            ServerEngine.Valkey, "walks its list of ended migrations on every write", ImportFixes,
            "shorten the list with cluster-slot-migration-log-max-len", DefectTriggers.LongJobList),
        IoThreads,
    ];

    /// <summary>Why a source's writes have to be held during a job, as a predicate of the source; null if they need not be.</summary>
    public static string? WhyHold(ServerInfo info, NodeSetup setup)
    {
        if (All.OfType<HeldDefect>().FirstOrDefault(defect => defect.Affects(info) && defect.IsTriggered(info, setup)) is { } found)
        {
            var upgrade = found.UpgradeFor(info) is { } release ? $" (fixed in {release})" : "";
            return $"{found.Trigger}, and {info.Version} {found.Effect}{upgrade}";
        }

        if (!info.Commands.Any())
        {
            return "does not report which commands it runs";
        }

        var proven = CommandCatalog.ProvenOn(info);
        var unproven = info.Commands
            .Where(command => !proven.Contains(command) && !CommandCatalog.IsHarmless(command) && info.HasRun(command))
            .Min(StringComparer.Ordinal);
        return unproven is null ? null : $"runs {unproven.Replace('|', ' ').ToUpperInvariant()}, which is not known to survive a move";
    }

    /// <summary>The refusals other than that of I/O threads, which is a check of its own.</summary>
    public static IEnumerable<Objection?> Refusals(PairCase pair) =>
        All.OfType<RefusedDefect>().Where(defect => !ReferenceEquals(defect, IoThreads)).SelectMany(defect => defect.Objections(pair));

    public static bool IsFullCache(ServerInfo info) => info.IsFullByDesign && info.UsedMemory > MemoryRoom.MostFull * info.MemoryLimit;

    private static bool RunsGroups(ServerInfo info, NodeSetup setup) => PendingEntries.RunsGroups(info);
}
