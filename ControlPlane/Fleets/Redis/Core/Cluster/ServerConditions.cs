using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>What a condition means for a server's clients.</summary>
internal enum Harm
{
    None,

    /// <summary>Some requests fail, or one more failure would make them fail.</summary>
    Risk,

    /// <summary>Some keys are not served, whichever server is asked.</summary>
    Outage,

    /// <summary>The server refuses writes. As a replica, it holds no current copy.</summary>
    Fault,
}

/// <summary>A state of a server that needs an operator.</summary>
/// <param name="Title">Reads well before "on 10.0.0.1:6379".</param>
/// <param name="When">For the manual.</param>
/// <param name="Find">The cause and the remedy; null if the server is not in this state.</param>
internal sealed record ServerCondition(string Title, Harm Harm, string When, Func<Server, Topology, string?> Find);

/// <summary>The one list of such states. The status, the alerts, the doctor, the checks of a move and the manual all use it.</summary>
internal static class ServerConditions
{
    public static readonly ServerCondition DiskError = new(
        "Disk error", Harm.Fault, "it answers `MISCONF`: the last save or an AOF write failed", (s, _) =>
            s.Now?.Info["aof_last_write_status"] == "err" ? PollError.DiskError.Explain() : Refuses(s, PollError.DiskError));

    public static readonly ServerCondition WritesPaused = new(
        "Writes paused", Harm.Fault, "Valkey reports a pause in two polls, for `CLIENT PAUSE`, a failover or a shutdown", (s, _) =>
            InTwoPolls(s, poll => poll.Info["paused_actions"] is "write" or "all" && poll.Info["paused_reason"] != SlotMigrationPause)
                ? $"The server holds all writes ({s.Now!.Info["paused_reason"]}). End a client's pause with CLIENT UNPAUSE." : null);

    public static readonly ServerCondition PartialInfo = new(
        "Incomplete INFO", Harm.Risk, "its `INFO` lacks a field that these checks need", (s, _) =>
            s.Now?.Info.Missing is { } field ? $"INFO has no valid {field}, so the server cannot be checked. Connect to it without a proxy."
                : null);

    private const string SlotMigrationPause = "slot_migration_in_progress";

    /// <summary>The worst first.</summary>
    public static readonly IReadOnlyList<ServerCondition> All =
    [
        new("Cluster state \"fail\"", Harm.Fault, "it reports `cluster_state:fail`", (s, _) => s.Now is { IsClusterOk: false } now
            ? $"The server refuses commands with CLUSTERDOWN. Find the missing primary with: {now.Cli("check")}" : null),
        DiskError,
        new("Memory full", Harm.Fault, "a primary that cannot evict is within 1 % of `maxmemory`", (s, _) =>
            s is { Line.IsPrimary: true, Now.Info: { IsOutOfMemory: true } info }
                ? $"The server uses {Words.Bytes(info.UsedMemory)} of its maxmemory of {Words.Bytes(info.MemoryLimit)} and cannot evict, "
                    + "so it refuses writes with OOM. Raise maxmemory, delete keys, or move slots to another primary." : null),
        new("Too few replicas for writes", Harm.Fault, "a primary has fewer good replicas than `min-replicas-to-write`", TooFewReplicas),
        WritesPaused,
        new("Blocked by a script", Harm.Fault, "it answers `BUSY`", (s, _) => Refuses(s, PollError.Busy)),
        new("Loading data", Harm.Fault, "it answers `LOADING`", (s, _) => Refuses(s, PollError.Loading)),
        new("Replication link down", Harm.Fault, "a replica is not connected to its primary, or still syncing", (s, _) =>
            s.Now?.Info["master_link_status"] == "down"
                ? "The replica is not connected to its primary, or still syncing. If this lasts, its log says why." : null),
        new("Slots without an owner", Harm.Outage, "in two polls it knows no owner of a slot, or one that does not claim it", Unowned),
        new("Connection limit reached", Harm.Risk, "it is at `maxclients`, or has just rejected a connection", (s, _) =>
            s.Now?.Info.IsAtMaxClients == true || s.Now?.Errors.Has(RecentErrors.RejectedConnections) == true
                ? PollError.MaxClients.Explain() : Refuses(s, PollError.MaxClients)),
        new("Clients get errors", Harm.Risk, $"it has just answered {string.Join(", ", RecentErrors.Replies.Select(r => $"`{r.Code}`"))}, "
            + "or `TRYAGAIN` for an open slot, or has dropped a client for `maxmemory-clients`", (s, _) => Errors(s)),
        new("Clients blocked", Harm.Risk, "in two polls, Redis has blocked clients that wait for no key and no timeout", (s, _) =>
            InTwoPolls(s, poll => poll.Info.HasPostponedClients && !poll.Jobs.Any(job => job.IsLive))
                ? "Clients wait, but not for a key, so writes are probably paused. End the pause with CLIENT UNPAUSE." : null),
        new("Cluster bus unreachable", Harm.Risk, "it responds, but another server suspects it in two polls", Suspected),
        new("No failover", Harm.Risk, "a primary has no replica that may take over, although most primaries have one; "
            + "or all have one, but there are fewer than three primaries to elect it", NoFailover),
        .. new[] { FailureDomains.Hosts, FailureDomains.Zones }.SelectMany(domains => new ServerCondition[]
        {
            new($"Most primaries share a {domains.Kind}", Harm.Risk,
                $"its {domains.Kind} holds a majority of the primaries, and the cluster spans three or more", domains.Majority),
            new($"All copies share a {domains.Kind}", Harm.Risk,
                $"a primary's {domains.Kind} holds all of its replicas, and the cluster spans two or more", domains.AllCopies),
        }),
        new("Sign-in refused", Harm.Risk, "it refuses ShardConsole's password or rights", (s, _) => Refuses(s, PollError.SignIn)),
        PartialInfo,
        new("CPU unknown", Harm.None, "its `INFO` has no CPU time", (s, _) => s.Now is { Info.CpuSeconds: null }
            ? "The server does not report its CPU time, so it has no load, forecast or plan. Its memory and clients are still watched."
            : null),
        new("CPU overstated", Harm.None, "Valkey before 9.1 has I/O threads", (s, _) =>
            s.Now is { Info: { IsValkey: true, CountsActiveTime: false } info } now && (info.Spins || now.Setup.IoThreads > 1)
            && !info.Has("used_active_time_main_thread")
                ? "While I/O threads work, the main thread spins, and that counts as load. Its CPU, plans and sizes can be far too high. "
                    + "Valkey 9.1 reports the active time." : null),
        new("Save failed", Harm.None, "the last save or AOF rewrite failed, but writes go on", (s, _) =>
            s.Now is { PollError: PollError.None, Info: var info }
            && (info["rdb_last_bgsave_status"] == "err" || info["aof_last_bgrewrite_status"] == "err")
                ? "The last save or AOF rewrite failed. Check the server's log and its disk, then repeat it." : null),
    ];

    /// <summary>The conditions that a server is in, each with its cause and remedy. A service's short INFO is none.</summary>
    public static IEnumerable<(ServerCondition Condition, string Detail)> Of(Server server, Topology topology) =>
        All.Where(condition => condition != PartialInfo || !server.IsManaged)
            .Select(condition => (condition, condition.Find(server, topology)!)).Where(found => found.Item2 is not null);

    public static IEnumerable<NodeProblem> ProblemsOf(Server server, Topology topology) => Of(server, topology).Select(found =>
        new NodeProblem(found.Condition.Title, found.Detail, found.Condition.Harm == Harm.Fault)
        {
            Impact = found.Condition.Harm switch
            {
                Harm.None => Impact.None,
                Harm.Outage => Impact.Outage,
                Harm.Fault when topology.Owners.Contains(server.Id) => Impact.Outage,
                _ => Impact.Degraded,
            },
        });

    public static Finding FindingOf((ServerCondition Condition, string Detail) found) =>
        new(found.Condition.Harm == Harm.None ? FindingLevel.Note : FindingLevel.Clients, $"{found.Condition.Title}. {found.Detail}");

    private static string? Refuses(Server server, PollError refusal) =>
        (server.Now?.PollError ?? server.PollError) == refusal ? refusal.Explain() ?? server.Error : null;

    private static bool InTwoPolls(Server server, Func<NodeSnapshot, bool> holds) =>
        server is { Now: { } now, Earlier: { } earlier } && holds(now) && holds(earlier);

    // INFO has the number of good replicas only while min-replicas-to-write is set, so without CONFIG GET it is at least one.
    private static string? TooFewReplicas(Server server, Topology topology) =>
        server is { Line.IsPrimary: true, Now: { } now } && now.Info["min_slaves_good_slaves"].Length > 0
        && (now.Info.Number("min_slaves_good_slaves"), now.Setup.MinReplicasToWrite ?? 1) is var (good, needed) && good < needed
            ? $"The server has {good} good replicas and min-replicas-to-write is {needed}, so it refuses writes with NOREPLICAS. "
                + "Repair or add a replica, or lower that setting."
            : null;

    // During a handover both primaries can name the other for a moment.
    private static string? Unowned(Server server, Topology topology)
    {
        static int Known(NodeSnapshot poll) => poll.View.Sum(line => line.Slots.Count);

        return InTwoPolls(server, poll => poll.IsClusterOk && !poll.Jobs.Any(job => job.IsLive)
            && (Known(poll) < Slot.Count || (topology.Unclaimed > 0 && poll.At - server.Earlier!.At is { TotalSeconds: 0 or > 1 })))
            ? $"{Math.Max(topology.Unclaimed, Slot.Count - Known(server.Now!))} slots are not served: their keys get CLUSTERDOWN or "
                + $"endless redirects. Assign them with: {server.Now!.Cli("fix")}"
            : null;
    }

    private static string? Errors(Server server)
    {
        var errors = server.Now?.Errors ?? RecentErrors.None;
        List<string> found =
        [
            .. RecentErrors.Replies.Where(r => errors.Has(RecentErrors.FieldOf(r.Code)))
                .Select(r => $"The server has just answered {r.Code}: {r.Remedy}."),
            .. errors.Has(RecentErrors.TryAgain) && server.Now!.Self.OpenSlots.Length > 0
                ? ["The server has just answered TRYAGAIN: finish the key-by-key migration."] : Array.Empty<string>(),
            .. errors.Has(RecentErrors.EvictedClients)
                ? ["The server has just dropped clients for their buffers: raise maxmemory-clients."] : Array.Empty<string>(),
        ];
        return found.Count > 0 ? string.Join(' ', found) : null;
    }

    private static string? Suspected(Server server, Topology topology) =>
        server.Now is not null && topology.Servers.FirstOrDefault(other => InTwoPolls(other, poll => poll.Suspects.Contains(server.Id)))
            is { } witness
            ? $"{witness.Name} cannot reach this server's cluster bus port, and may vote to fail it over. Check the network between them."
            : null;

    private static string? NoFailover(Server server, Topology topology) =>
        server.Now is null || !topology.Owners.Contains(server.Id) || 2 * topology.Replicated.Count <= topology.Owners.Count ? null
        : !topology.Replicated.Contains(server.Id)
            ? "The primary has no replica that may take over, although others have. Add one, or turn cluster-replica-no-failover off."
        : topology.Owners.Count < 3 ? "A failover needs the votes of a majority of the primaries. Run at least three."
        : null;
}
