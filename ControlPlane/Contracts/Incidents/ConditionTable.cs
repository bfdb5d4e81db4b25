namespace ShardConsole.ControlPlane.Contracts.Incidents;

/// <summary>
/// Every condition that people are told of. The status, "Action required", incidents, webhooks, metrics and the manual read this table.
/// Other code only reports what holds. Among conditions of one severity, the earlier row leads an incident.
/// </summary>
internal static class ConditionTable
{
    // Declared first, because the fields below add themselves to it.
    private static readonly List<ConditionRule> Rows = [];

    public static readonly ConditionRule DataLost = Row("data-lost", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0,
        "a primary restarts empty, a shard loses a fifth of its keys in a restart, a failover or a flush, or a node returns with "
            + "acknowledged writes that the others lack",
        "Restore or refill the data, then acknowledge this incident.", isCritical: true, consequence: Consequence.Acknowledgement);

    public static readonly ConditionRule MoveHarm = Row("move-harm", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "a move ended with a failed check, a failover or an unexpected stall, or its target evicted without permission",
        "Check the data, then acknowledge this incident.", isCritical: true, consequence: Consequence.Acknowledgement,
        scope: ConditionScope.Jobs);

    public static readonly ConditionRule ClientsHurt = Row("clients-hurt", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "redirects or errors began with a plan's moves, and have not faded 70 s after them",
        "Mend the client, or revert the plan. Acknowledge it there to let policies act again.");

    public static readonly ConditionRule Inconsistent = Row("replicas-inconsistent", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "a consistency check could not repair a difference", "Open the check, and replace the replica that differs.",
        isCritical: true, item: "integrity", scope: ConditionScope.Checks);

    public static readonly ConditionRule ClusterUnreachable = Row("cluster-unreachable", CauseGroup.Availability, ClientHarm.Outage,
        holdSeconds: 10, "no server responds", "Check the servers, and the network to them.");

    public static readonly ConditionRule ServerDown = Row("server-down", CauseGroup.Availability, ClientHarm.Fault,
        holdSeconds: 120, "a server does not respond", "Start or replace it.", item: "node");

    public static readonly ConditionRule DiskError = Row("disk-error", CauseGroup.Availability, ClientHarm.Fault,
        holdSeconds: 60, "a server answers `MISCONF`: the last save or an AOF write failed", "Free or repair its disk.",
        scope: ConditionScope.Saving);

    public static readonly ConditionRule TooFewReplicas = Row("too-few-replicas", CauseGroup.Availability, ClientHarm.Fault,
        holdSeconds: 60, "a primary has fewer good replicas than `min-replicas-to-write`", "Repair or add a replica.",
        scope: ConditionScope.Quorum);

    public static readonly ConditionRule WritesPaused = Row("writes-paused", CauseGroup.Availability, ClientHarm.Fault,
        holdSeconds: 60, "Valkey reports a pause in two polls, for `CLIENT PAUSE`, a failover or a shutdown", "Run CLIENT UNPAUSE.",
        scope: ConditionScope.ValkeyPause);

    public static readonly ConditionRule Busy = Row("script-busy", CauseGroup.Availability, ClientHarm.Fault,
        holdSeconds: 60, "a server answers `BUSY`", "Run SCRIPT KILL or FUNCTION KILL.", scope: ConditionScope.Scripts);

    public static readonly ConditionRule Loading = Row("loading", CauseGroup.Availability, ClientHarm.Fault,
        holdSeconds: 240, "a server answers `LOADING`", "Find out why it restarted or resynchronised.", scope: ConditionScope.Start);

    public static readonly ConditionRule SlotsUnowned = Row("slots-unowned", CauseGroup.Availability, ClientHarm.Outage,
        holdSeconds: 10, "in two polls a server knows no owner of a slot, or one that does not claim it",
        "Assign the slots with --cluster fix.", scope: ConditionScope.Quorum);

    public static readonly ConditionRule ClusterFail = Row("cluster-fail", CauseGroup.Availability, ClientHarm.Fault,
        holdSeconds: 120, "a server reports `cluster_state:fail`", "Find the missing primary.", scope: ConditionScope.Quorum);

    public static readonly ConditionRule ShardsUnavailable = Row("shards-unavailable", CauseGroup.Availability, ClientHarm.Outage,
        holdSeconds: 10, "a shard has no leader, or no majority of working replicas",
        "Start the nodes that are down, or check the network between them.", scope: ConditionScope.Raft);

    public static readonly ConditionRule NodeFault = Row("node-fault", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 60, "one of ShardConsole's nodes has a full, slow or hung disk, a damaged replica or no quorum",
        "Follow the node's message.", scope: ConditionScope.OwnAlerts);

    public static readonly ConditionRule LinkDown = Row("link-down", CauseGroup.Availability, ClientHarm.Fault,
        holdSeconds: 240, "a replica is not connected to its primary, or still syncing", "Read the replica's log.",
        scope: ConditionScope.Links);

    public static readonly ConditionRule ConnectionLimit = Row("connection-limit", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 0, "a server is at `maxclients`, or has just rejected a connection", "Close idle clients, or raise maxclients.",
        isCritical: true);

    public static readonly ConditionRule ClientErrors = Row("client-errors", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 0,
        "a primary has just answered clients `MISCONF`, `NOREPLICAS`, `CLUSTERDOWN`, `BUSY`, `LOADING`, or `TRYAGAIN` for an open slot. "
            + "On a node: `MISCONF`, or six seconds of `CLUSTERDOWN`, `TRYAGAIN` or `UNKNOWN`",
        "Follow the advice for that error.", isCritical: true);

    public static readonly ConditionRule Stalls = Row("stalls", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 5, "a server leaves a probe unanswered for 2 s, or for 250 ms again and again for over a minute",
        "Remove the cause. If it is unknown, check the server's host.");

    public static readonly ConditionRule ErrorsRose = Row("errors-rose", CauseGroup.Availability, ClientHarm.None,
        holdSeconds: 120, "the share of a server's commands that fail is ten points above its usual one",
        "INFO errorstats has the error codes.");

    public static readonly ConditionRule FullSyncs = Row("full-syncs", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 0, "within half an hour, a primary has served three more full syncs than it has replicas, and they go on",
        "Raise the replicas' client-output-buffer-limit, and repl-backlog-size.", scope: ConditionScope.Roles);

    public static readonly ConditionRule LimitNear = Row("limit-near", CauseGroup.Availability, ClientHarm.None,
        holdSeconds: 30, "a server has 90 % of `maxclients`; or its connections, or a node's disk, are half used and rise to the limit",
        "Stop the growth, or raise the limit.", clearMinutes: 2);

    public static readonly ConditionRule ReplicaErrors = Row("replica-errors", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 120, "a server without slots has just answered clients such an error, or `MASTERDOWN`",
        "Check its link to its primary.", scope: ConditionScope.Roles);

    public static readonly ConditionRule ClientsBlocked = Row("clients-blocked", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 20, "in two polls, Redis has blocked clients that wait for no key and no timeout", "Run CLIENT UNPAUSE.",
        scope: ConditionScope.RedisPause);

    public static readonly ConditionRule BusUnreachable = Row("bus-unreachable", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 120, "a server responds, but another one suspects it in two polls", "Check the network between them.",
        scope: ConditionScope.Links);

    public static readonly ConditionRule UnderReplicated = Row("under-replicated", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 240, "a shard lacks a working replica, although all nodes work", "Repair or replace the replica.",
        scope: ConditionScope.Raft);

    public static readonly ConditionRule NoMetaLeader = Row("no-meta-leader", CauseGroup.Availability, ClientHarm.Risk,
        holdSeconds: 120, "the meta group has no leader", "Start a majority of its replicas.", scope: ConditionScope.Raft);

    public static readonly ConditionRule MemoryFull = Row("memory-full", CauseGroup.Memory, ClientHarm.Fault,
        holdSeconds: 60, "a primary that cannot evict is within 1 % of `maxmemory`", "Raise maxmemory, or free memory.");

    public static readonly ConditionRule MemoryErrors = Row("memory-errors", CauseGroup.Memory, ClientHarm.Risk,
        holdSeconds: 0, "a server has just answered `OOM`, or dropped a client for `maxmemory-clients`",
        "Raise that limit, or free memory.", isCritical: true);

    public static readonly ConditionRule ClientBuffers = Row("client-buffers", CauseGroup.Memory, ClientHarm.None,
        holdSeconds: 60, "client buffers hold a quarter of `maxmemory`", "Find the client with CLIENT LIST, and set maxmemory-clients.",
        item: "memory");

    public static readonly ConditionRule CacheDisplaced = Row("cache-displaced", CauseGroup.Memory, ClientHarm.None,
        holdSeconds: 45, "under a `volatile-*` policy, data without a TTL grows, and fills the memory within four hours",
        "Find the writer, and give its keys a TTL or delete them.", clearMinutes: 2, item: "memory");

    public static readonly ConditionRule HitsFell = Row("hits-fell", CauseGroup.Memory, ClientHarm.None,
        holdSeconds: 150, "a server evicts, and its hit rate is ten points below its usual one",
        "Find what fills the memory, or raise maxmemory.", clearMinutes: 2, item: "memory");

    public static readonly ConditionRule MemoryRunsOut = Row("memory-runs-out", CauseGroup.Memory, ClientHarm.None,
        holdSeconds: 60, "a server that does not evict is predicted to be full", "Raise its memory limit, add a node, or stop the growth.",
        clearMinutes: 5, item: "memory");

    public static readonly ConditionRule MemoryHigh = Row("memory-high", CauseGroup.Memory, ClientHarm.None,
        holdSeconds: 240, "a server that does not evict exceeds its memory comfort zone", "You may need to add a node.", clearMinutes: 5,
        item: "comfort");

    public static readonly ConditionRule Saturated = Row("saturated", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 120, "a server uses 90 % of its CPU or more", "Approve a plan, remove the main cause, or add capacity.",
        isCritical: true, item: "threshold");

    public static readonly ConditionRule HotKey = Row("hot-key", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 210, "one key dominates the hottest segment of an overloaded shard", "Cache it in the clients, or split it.",
        item: "hot-key");

    public static readonly ConditionRule Overload = Row("overload", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 210, "a server's CPU exceeds 1.15 times the comfort zone, or both it and the average exceed the comfort zone",
        "Approve a plan, remove the main cause, or add capacity.", item: "comfort");

    public static readonly ConditionRule ShardOverload = Row("shard-overload", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 210, "a shard's load exceeds 1.15 times the sharding threshold", "Approve a plan, or remove the main cause.",
        item: "threshold");

    public static readonly ConditionRule Throttled = Row("throttled", CauseGroup.Load, ClientHarm.Risk,
        holdSeconds: 180, "a server answers slowly at a CPU limit below the stated one", "Raise the limit of its container.",
        scope: ConditionScope.Quota);

    public static readonly ConditionRule KeylessLoad = Row("keyless-load", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 240, "commands or scripts without a key take much of a server's CPU",
        "Change the clients; no move helps.");

    public static readonly ConditionRule TrafficHigh = Row("traffic-high", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 240, "a server exceeds its comfort zone for disk or network traffic", "You may need to add a node.", item: "comfort");

    public static readonly ConditionRule OverloadPredicted = Row("overload-predicted", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 900, "a CPU overload is likely, may exceed 1.15 times the limit, and no plan relieves it",
        "Read the latest planner run.", clearMinutes: 15, item: "threshold");

    public static readonly ConditionRule CapacityShort = Row("capacity-short", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 240, "the likely load needs more primaries within a day", "Add capacity.", clearMinutes: 15);

    public static readonly ConditionRule CapacityRunsOut = Row("capacity-runs-out", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 1800, "CPU or memory runs out within four weeks", "Add capacity before that day.", clearMinutes: 15);

    public static readonly ConditionRule PromiseMissed = Row("promise-missed", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 0, "a plan missed its promise, and holds back policies", "Review the plan, and acknowledge the miss there.",
        item: "promise");

    public static readonly ConditionRule PlanBlocked = Row("plan-blocked", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 30, "a target refuses a running plan for its comfort zone", "Stop the plan, or raise the target's limit.",
        scope: ConditionScope.Comfort);

    public static readonly ConditionRule PlanWaiting = Row("plan-waiting", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 60, "a plan waits for a person, unless it has low priority or only guards against risks or past overloads; or "
            + "an approved one is too late for its overload, or is only advice. It is listed at once",
        "Review the plan.", item: "plan");

    public static readonly ConditionRule MovesPaused = Row("moves-paused", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "rebalancing was paused automatically", "Remove the cause, then resume.", scope: ConditionScope.Jobs);

    public static readonly ConditionRule MovesHindered = Row("moves-hindered", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 240,
        "a slot stays open, a migration's fork is stuck, a primary's setup endangers moves, or the journal cannot be written",
        "Run the doctor.", scope: ConditionScope.Jobs);

    public static readonly ConditionRule Scaling = Row("scaling", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 60, "a resize failed or is on hold, or the load is far below its history", "Read the Capacity page.", clearMinutes: 5);

    public static readonly ConditionRule NoFailover = Row("no-failover", CauseGroup.Other, ClientHarm.Risk,
        holdSeconds: 240,
        "a primary has no replica that may take over, although most have one; or fewer than three primaries could elect it",
        "Add a replica, or a primary.", scope: ConditionScope.Roles);

    public static readonly ConditionRule ReplicaTooSmall = Row("replica-too-small", CauseGroup.Other, ClientHarm.Risk,
        holdSeconds: 120, "a replica has reached its `maxmemory`, and has a lower one than its primary or needs a tenth more memory",
        "Raise the replica's maxmemory.", scope: ConditionScope.Roles);

    public static readonly ConditionRule SharedMajority = Row("shared-majority", CauseGroup.Other, ClientHarm.Risk,
        holdSeconds: 900, "a host or zone holds half of the primaries or more, and another placement avoids that",
        "Fail over to a replica elsewhere.", scope: ConditionScope.Placement);

    public static readonly ConditionRule SharedCopies = Row("shared-copies", CauseGroup.Other, ClientHarm.Risk,
        holdSeconds: 900, "one of two or more hosts or zones holds all copies of a shard", "Swap two replicas, or add one elsewhere.",
        scope: ConditionScope.Placement);

    public static readonly ConditionRule SignInRefused = Row("sign-in-refused", CauseGroup.Other, ClientHarm.Risk,
        holdSeconds: 60, "a server refuses ShardConsole's password or rights", "Correct the password or the ACL.",
        scope: ConditionScope.Polls);

    public static readonly ConditionRule PartialInfo = Row("partial-info", CauseGroup.Other, ClientHarm.Risk,
        holdSeconds: 120, "a server's `INFO` lacks a field that these checks need", "Connect without a proxy.",
        scope: ConditionScope.Polls);

    public static readonly ConditionRule SaveFailed = Row("save-failed", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 120, "the last save or AOF rewrite failed, but writes go on", "Check the server's log and its disk.",
        scope: ConditionScope.Saving);

    public static readonly ConditionRule NodeWarning = Row("node-warning", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 60, "one of ShardConsole's nodes has little disk space, no client password, or a certificate to renew",
        "Follow the node's message.", scope: ConditionScope.OwnAlerts);

    public static readonly ConditionRule Configuration = Row("configuration-refused", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "the configuration file was not applied", "Correct the file.");

    public static readonly ConditionRule ConstraintUnresolved = Row("constraint-unresolved", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 10, "a constraint names a node or segment that the cluster lacks, or another node has taken its node's name",
        "Edit or remove the constraint.");

    public static readonly ConditionRule RunningLate = Row("running-late", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 900, "the control plane is short of CPU, and misses replies", "Give it more CPU.");

    public static readonly ConditionRule TooFewDomains = Row("too-few-domains", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 900, "one of two hosts or zones, or of three with four primaries, holds half of the primaries or more",
        "Add a host or a zone.", consequence: Consequence.Notice, scope: ConditionScope.Placement);

    public static readonly ConditionRule CpuUnknown = Row("cpu-unknown", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 60, "a server's `INFO` has no CPU time", "Watch its CPU with the provider's tools.", consequence: Consequence.Notice,
        scope: ConditionScope.Polls);

    public static readonly ConditionRule CpuOverstated = Row("cpu-overstated", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 60, "Valkey before 9.1 has I/O threads", "Upgrade to Valkey 9.1.", consequence: Consequence.Notice,
        scope: ConditionScope.Spinning);

    public static readonly ConditionRule Repaired = Row("replica-repaired", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "a consistency check repaired a replica", "If this recurs, check that machine's memory and disk.",
        consequence: Consequence.Notice, item: "integrity", scope: ConditionScope.Checks);

    public static readonly ConditionRule Orphans = Row("orphans", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "a shard holds data that it does not own", "Review the data, and drop it.", consequence: Consequence.Notice,
        item: "integrity", scope: ConditionScope.Checks);

    public static readonly ConditionRule ImportFailed = Row("import-failed", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "the latest import failed", "Correct the file, and import it again.", consequence: Consequence.Notice,
        item: "import");

    public static readonly ConditionRule EventLearned = Row("event-learned", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "a recurring event was found in the history", "Confirm or dismiss it.", consequence: Consequence.Notice,
        item: "event");

    public static readonly ConditionRule KeyExpires = Row("key-expires", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "an API key that is in use expires within a week", "Replace the key.", consequence: Consequence.Notice,
        item: "key");

    public static readonly ConditionRule CpuLimit = Row("cpu-limit", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 0, "a server has answered slowly at a CPU limit below the stated one", "State the limit in the settings.",
        consequence: Consequence.None, scope: ConditionScope.Quota);

    public static readonly ConditionRule Unrelieved = Row("unrelieved", CauseGroup.Load, ClientHarm.None,
        holdSeconds: 0, "the latest planner run found no plan for an overload", "Read that run.", consequence: Consequence.None,
        clearMinutes: 15);

    public static readonly ConditionRule SkillLost = Row("skill-lost", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 1800, "the forecast is worse than the previous-day baseline", "Check the Forecast page.",
        consequence: Consequence.None, clearMinutes: 0);

    public static readonly ConditionRule ForecastStale = Row("forecast-stale", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 420, "the forecast is older than three intervals", "Read the log.", consequence: Consequence.None);

    public static readonly ConditionRule JobFailed = Row("job-failed", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "a job's latest run failed", "Read the log.", consequence: Consequence.None, clearMinutes: 30);

    public static readonly ConditionRule PlanFailed = Row("plan-failed", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 0, "a plan has just failed", "Read its page.", consequence: Consequence.None, clearMinutes: 30);

    public static readonly ConditionRule MigrationStalled = Row("migration-stalled", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 900, "running migrations copy nothing", "Resume or cancel them.");

    public static readonly ConditionRule ErrorRate = Row("error-rate", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 300, "over 1 % of a server's commands fail, and more than one a second", "Read INFO errorstats.",
        consequence: Consequence.None);

    public static readonly ConditionRule ReplicaLag = Row("replica-lag", CauseGroup.Other, ClientHarm.None,
        holdSeconds: 300, "a replica is 32 MB behind its primary", "Check its CPU and network.", consequence: Consequence.None,
        scope: ConditionScope.Roles);

    private static readonly Dictionary<string, int> Ranks = Rows.Index().ToDictionary(row => row.Item.Kind, row => row.Index);

    public static IReadOnlyList<ConditionRule> All => Rows;

    /// <summary>A kind that a newer version has stored counts as a plain warning.</summary>
    public static ConditionRule Of(string kind) =>
        Ranks.TryGetValue(kind, out var rank) ? Rows[rank] : new(kind, CauseGroup.Other, ClientHarm.None, TimeSpan.Zero, "", "");

    public static int RankOf(string kind) => Ranks.GetValueOrDefault(kind, Rows.Count);

    private static ConditionRule Row(
        string kind, CauseGroup group, ClientHarm harm, int holdSeconds, string evidence, string remedy, bool isCritical = false,
        int clearMinutes = 1, Consequence consequence = Consequence.Incident, string item = "alert", ConditionScope? scope = null)
    {
        Rows.Add(new ConditionRule(kind, group, harm, TimeSpan.FromSeconds(holdSeconds), evidence, remedy)
        {
            Severity = isCritical || harm == ClientHarm.Outage ? IncidentSeverity.Critical : IncidentSeverity.Warning,
            Clear = TimeSpan.FromMinutes(clearMinutes),
            Consequence = consequence,
            ItemKind = item,
            Scope = scope ?? ConditionScope.All,
        });
        return Rows[^1];
    }
}
