using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>A state of a server that needs an operator.</summary>
/// <param name="Title">Reads well before "on 10.0.0.1:6379".</param>
/// <param name="Find">The cause and the remedy; null if the server is not in this state.</param>
internal sealed record ServerCondition(string Title, ConditionRule Rule, Func<Server, Topology, string?> Find);

/// <summary>Finds the rows of the table of conditions that hold for a server. The doctor and the checks of a move use it too.</summary>
internal static class ServerConditions
{
    public static readonly ServerCondition DiskError = new(
        "Disk error", ConditionTable.DiskError, (s, _) =>
            s.Now?.Info["aof_last_write_status"] == "err" ? PollError.DiskError.Explain() : Refuses(s, PollError.DiskError));

    public static readonly ServerCondition WritesPaused = new(
        "Writes paused", ConditionTable.WritesPaused, (s, _) =>
            InTwoPolls(s, poll => poll.Info["paused_actions"] is "write" or "all" && poll.Info["paused_reason"] != SlotMigrationPause
                && !poll.Jobs.Any(job => job is { IsLive: true, IsImport: false }))
                ? $"The server holds all writes ({s.Now!.Info["paused_reason"]}). End a client's pause with CLIENT UNPAUSE." : null);

    public static readonly ServerCondition PartialInfo = new(
        "Incomplete INFO", ConditionTable.PartialInfo, (s, _) =>
            s.Now?.Info.Missing is { } field ? $"INFO has no valid {field}, so the server cannot be checked. Connect to it without a proxy."
                : null);

    private const string SlotMigrationPause = "slot_migration_in_progress";
    private const string ErrorsTitle = "Clients get errors";

    /// <summary>The worst first.</summary>
    public static readonly IReadOnlyList<ServerCondition> All =
    [
        new("Cluster state \"fail\"", ConditionTable.ClusterFail, (s, _) => s.Now is { IsClusterOk: false } now
            ? $"The server refuses commands with CLUSTERDOWN. Find the missing primary with: {now.Cli("check")}" : null),
        DiskError,
        new("Memory full", ConditionTable.MemoryFull, (s, _) =>
            s is { Line.IsPrimary: true, Now.Info: { IsOutOfMemory: true } info }
                ? $"The server uses {Words.Bytes(info.UsedMemory)} of its maxmemory of {Words.Bytes(info.MemoryLimit)} and cannot evict, "
                    + "so it refuses writes with OOM. "
                    + (MemoryAccount.BufferTrouble(info) ?? "Raise maxmemory, delete keys, or move slots to another primary.") : null),
        new("Too few replicas for writes", ConditionTable.TooFewReplicas, TooFewReplicas),
        WritesPaused,
        new("Blocked by a script", ConditionTable.Busy, (s, _) => Refuses(s, PollError.Busy)),
        new("Loading data", ConditionTable.Loading, (s, _) => Refuses(s, PollError.Loading)),
        new("Replication link down", ConditionTable.LinkDown, (s, _) =>
            s.Now?.Info["master_link_status"] == "down"
                ? "The replica is not connected to its primary, or still syncing. If this lasts, its log says why." : null),
        new("Slots without an owner", ConditionTable.SlotsUnowned, Unowned),
        new("Connection limit reached", ConditionTable.ConnectionLimit, (s, _) =>
            s.Now?.Info.IsAtMaxClients == true || s.Now?.Errors.Has(RecentErrors.RejectedConnections) == true
                ? PollError.MaxClients.Explain() : Refuses(s, PollError.MaxClients)),
        new(ErrorsTitle, ConditionTable.MemoryErrors, (s, _) => MemoryErrors(s)),
        new(ErrorsTitle, ConditionTable.ClientErrors, (s, topology) => topology.Owners.Contains(s.Id) ? Errors(s) : null),
        new(ErrorsTitle, ConditionTable.ReplicaErrors, (s, topology) => topology.Owners.Contains(s.Id) ? null : Errors(s)),
        new("Clients blocked", ConditionTable.ClientsBlocked, (s, _) =>
            InTwoPolls(s, poll => poll.Info.HasPostponedClients && !poll.Jobs.Any(job => job.IsLive))
                ? "Clients wait, but not for a key, so writes are probably paused. End the pause with CLIENT UNPAUSE." : null),
        new("Full syncs repeat", ConditionTable.FullSyncs, RepeatedSyncs),
        new("Cluster bus unreachable", ConditionTable.BusUnreachable, Suspected),
        new("No failover", ConditionTable.NoFailover, NoFailover),
        new("Too little memory for a failover", ConditionTable.ReplicaTooSmall, ReplicaMemory.WhyTooSmall),
        .. new[] { FailureDomains.Hosts, FailureDomains.Zones }.SelectMany(domains => new ServerCondition[]
        {
            new($"Too many primaries share a {domains.Kind}", ConditionTable.SharedMajority, domains.Majority),
            new($"All copies share a {domains.Kind}", ConditionTable.SharedCopies, domains.AllCopies),
            new($"Too few {domains.Kind}s for a failover", ConditionTable.TooFewDomains, domains.UnavoidableMajority),
        }),
        new("Sign-in refused", ConditionTable.SignInRefused, (s, _) => Refuses(s, PollError.SignIn)),
        PartialInfo,
        new("Client buffers fill the memory", ConditionTable.ClientBuffers, (s, _) =>
            s.Now is { } now ? MemoryAccount.BufferTrouble(now.Info) : null),
        new("CPU unknown", ConditionTable.CpuUnknown, (s, _) => s.Now is { Info.CpuSeconds: null }
            ? "The server does not report its CPU time, so it has no load, forecast or plan. Its memory and clients are still watched."
            : null),
        new("CPU overstated", ConditionTable.CpuOverstated, (s, _) =>
            s.Now is { Info: { IsValkey: true, CountsActiveTime: false } info } now && (info.Spins || now.Setup.IoThreads > 1)
            && !info.Has("used_active_time_main_thread")
                ? "While I/O threads work, the main thread spins, and that counts as load. Its CPU, plans and sizes can be far too high. "
                    + "Valkey 9.1 reports the active time." : null),
        new("Save failed", ConditionTable.SaveFailed, (s, _) =>
            s.Now is { PollError: PollError.None, Info: var info }
            && (info["rdb_last_bgsave_status"] == "err" || info["aof_last_bgrewrite_status"] == "err")
                ? "The last save or AOF rewrite failed. Check the server's log and its disk, then repeat it." : null),
    ];

    /// <summary>The conditions that a server is in, each with its cause and remedy. A service's short INFO is none.</summary>
    public static IEnumerable<(ServerCondition Condition, string Detail)> Of(Server server, Topology topology) =>
        All.Where(condition => condition != PartialInfo || !server.IsManaged)
            .Select(condition => (condition, condition.Find(server, topology)!)).Where(found => found.Item2 is not null);

    public static IEnumerable<NodeProblem> ProblemsOf(Server server, Topology topology) => Of(server, topology).Select(found =>
        new NodeProblem(found.Condition.Title, found.Detail, found.Condition.Rule.Harm == ClientHarm.Fault)
        {
            Impact = found.Condition.Rule.ImpactOn(topology.Owners.Contains(server.Id)),
            Kind = found.Condition.Rule.Kind,
            IsLocal = IsOfErrors(found.Condition.Rule) && server.Now?.Errors.Has(RecentErrors.FieldOf("CLUSTERDOWN")) != true,
        });

    public static Finding FindingOf((ServerCondition Condition, string Detail) found) => new(
        found.Condition.Rule.Harm == ClientHarm.None ? FindingLevel.Note : FindingLevel.Clients,
        $"{found.Condition.Title}. {found.Detail}");

    private static bool IsOfErrors(ConditionRule rule) =>
        rule == ConditionTable.MemoryErrors || rule == ConditionTable.ClientErrors || rule == ConditionTable.ReplicaErrors;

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

    private static string? RepeatedSyncs(Server server, Topology topology)
    {
        if (server.Now is not { Errors.FullSyncs: { Count: > 3 } syncs } now
            || syncs.Count < 3 + topology.Servers.Count(other => other.Line.PrimaryId == server.Id))
        {
            return null;
        }

        var (span, dropped) = (syncs[^1] - syncs[0], now.Info.Number("client_output_buffer_limit_disconnections"));
        var cause = dropped >= syncs.Count / 2 ? "It drops connections whose output buffer overflows." : "Its replicas' logs say why.";
        return now.At - syncs[^1] > syncs[^1] - syncs[^4] ? null
            : $"The server has served {syncs.Count} full syncs in {Show.Duration(span)}. {cause} {ConditionTable.FullSyncs.Remedy}";
    }

    private static string? MemoryErrors(Server server)
    {
        var errors = server.Now?.Errors ?? RecentErrors.None;
        if (errors.Has(RecentErrors.OutOfMemory))
        {
            return "The server has just answered OOM: raise maxmemory, or free memory.";
        }

        return errors.Has(RecentErrors.EvictedClients)
            ? "The server has just dropped clients for their buffers: raise maxmemory-clients." : null;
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
