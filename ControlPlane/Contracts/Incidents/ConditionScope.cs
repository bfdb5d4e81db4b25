namespace ShardConsole.ControlPlane.Contracts.Incidents;

[Flags]
internal enum ServerKinds
{
    Nodes = 1,
    Valkey = 2,
    Redis = 4,
}

/// <summary>The engines on which a condition can hold.</summary>
/// <param name="WhyNot">Why it cannot hold on the others, in Markdown, for the manual.</param>
internal sealed record ConditionScope(ServerKinds Engines, string WhyNot)
{
    public static readonly ConditionScope All = new(ServerKinds.Nodes | ServerKinds.Valkey | ServerKinds.Redis, "");

    public static readonly ConditionScope
        Checks = OnlyNodes("Valkey and Redis run no consistency checks"),
        Raft = OnlyNodes("Valkey and Redis have no Raft, and the failing server has its own row"),
        OwnAlerts = OnlyNodes("Valkey and Redis have a row for each cause"),
        Comfort = OnlyNodes("On Valkey and Redis, a job's checks judge the target's room"),
        Saving = NotNodes("A node's disk is `node-fault`"),
        Quorum = NotNodes("On nodes this is `shards-unavailable`"),
        Links = NotNodes("A node that is cut off is `node-fault` or `under-replicated`"),
        Roles = NotNodes("Every node both leads and follows, and a majority has each write"),
        Start = NotNodes("A node is `server-down` until it has loaded"),
        Scripts = NotNodes("A node ends a script that runs too long"),
        Jobs = NotNodes("Nodes verify a copy before the cut-over, and abort a failing migration"),
        Placement = NotNodes("Nodes spread replicas over zones, or else hosts, themselves"),
        Quota = NotNodes("A node reads its quota from its cgroup"),
        Polls = NotNodes("Nodes send their own reports");

    public static readonly ConditionScope
        ValkeyPause = new(ServerKinds.Valkey, "On Redis this is `clients-blocked`. Nodes have no `CLIENT PAUSE`"),
        RedisPause = new(ServerKinds.Redis, "On Valkey this is `writes-paused`. Nodes have no `CLIENT PAUSE`"),
        Spinning = new(ServerKinds.Valkey, "Only its main thread is known to spin");

    private static ConditionScope OnlyNodes(string whyNot) => new(ServerKinds.Nodes, whyNot);

    private static ConditionScope NotNodes(string whyNot) => new(ServerKinds.Valkey | ServerKinds.Redis, whyNot);
}
