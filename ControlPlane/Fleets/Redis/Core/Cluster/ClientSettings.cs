using System.Globalization;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>A setting that would serve clients worse on a move's target than on its source.</summary>
/// <param name="Effect">What clients would notice, as a clause.</param>
internal sealed record LostSetting(string Name, string Source, string Target, string Effect);

/// <summary>The settings of a server that the clients of a slot can notice. Those that change only speed or memory are left out.</summary>
internal sealed class ClientSettings
{
    private const string Events = "notify-keyspace-events";
    private const string Reserved = "maxclients-reserved", PrioritySubnets = "priority-subnets";

    private static readonly Rule[] Rules =
    [
        new("proto-max-bulk-len", IsAsHigh, "large values would be refused"),
        new("client-query-buffer-limit", IsAsHigh, "large requests would close their connections"),
        new("client-output-buffer-limit", HasBuffers, "large replies would close their connections"),
        new("timeout", IsAsHigh, "idle connections would be closed sooner"),
        new("busy-reply-threshold", IsAsHigh, "long scripts would cause BUSY errors sooner"),
        new("min-replicas-to-write", NeedsAsMany, "writes would be accepted with fewer replicas"),
        new("cluster-require-full-coverage", IsOr("no"), "the failure of another shard would stop these slots"),
        new("cluster-allow-reads-when-down", IsOr("yes"), "reads would fail while the cluster is down"),
        new("cluster-allow-pubsubshard-when-down", IsOr("yes"), "sharded channels would fail while the cluster is down"),
        new("cluster-preferred-endpoint-type", IsEqual, "redirects would name servers in another form"),
        new("protected-mode", IsOr("no"), "clients on other hosts might be refused"),
        new("tls-auth-clients", IsOr("optional"), "clients' certificates would be checked differently"),
        new("tls-auth-clients-user", IsEqual, "clients with a certificate would sign in as other users"),
        new("locale-collate", IsEqual, "SORT ALPHA and scripts would order text differently"),
        new("extended-redis-compatibility", IsOr("yes"), "clients that expect Redis might refuse the server"),
        new("import-mode", IsOr("no"), "keys would neither expire nor be evicted"),
        new("stream-idmp-duration", IsAsHigh, "new streams would detect repeated entries for a shorter time"),
        new("stream-idmp-maxsize", IsAsHigh, "new streams would detect fewer repeated entries"),
    ];

    private static readonly Rule Fsync = new("appendfsync", SyncsAsOften, "a crash would lose more writes");

    private readonly Dictionary<string, string> values;

    /// <param name="config">A reply to CONFIG GET. Only the settings of <see cref="Names"/> are kept.</param>
    public ClientSettings(IReadOnlyDictionary<string, string> config) =>
        values = Names.Where(config.ContainsKey).ToDictionary(name => name, name => config[name]);

    public static IReadOnlyList<string> Names { get; } =
        [Events, .. Rules.Select(rule => rule.Name), Fsync.Name, "appendonly", Reserved, PrioritySubnets];

    /// <summary>The part of maxclients that Valkey reserves for the clients of its priority subnets.</summary>
    public long ReservedConnections => values.GetValueOrDefault(PrioritySubnets, "").Length > 0
        && long.TryParse(values.GetValueOrDefault(Reserved), CultureInfo.InvariantCulture, out var reserved) ? reserved : 0;

    /// <summary>A setting that either server lacks is not compared.</summary>
    public IEnumerable<LostSetting> LostOn(ClientSettings target, ServerInfo sourceInfo, ServerInfo targetInfo)
    {
        var events = new Rule(
            Events, (own, other) => KeyspaceEvents.AreKept(own, sourceInfo, other, targetInfo),
            "subscribers would miss keyspace notifications");
        Rule[] rules = values.GetValueOrDefault("appendonly") == "yes" ? [events, .. Rules, Fsync] : [events, .. Rules];
        return
            from rule in rules
            where values.ContainsKey(rule.Name) && target.values.ContainsKey(rule.Name)
            let own = values[rule.Name]
            let other = target.values[rule.Name]
            where own != other && !rule.Accepts(own, other)
            select new LostSetting(rule.Name, own, other, rule.Effect);
    }

    private static bool IsEqual(string source, string target) => source == target;

    private static Func<string, string, bool> IsOr(string lenient) => (_, target) => target == lenient;

    private static bool IsAsHigh(string source, string target) => Limit(target) >= Limit(source);

    private static bool NeedsAsMany(string source, string target) => source == "0" || (target != "0" && IsAsHigh(source, target));

    // Zero turns a limit off.
    private static double Limit(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var limit) && limit > 0 ? limit : double.PositiveInfinity;

    // Each class has a name, a hard limit, a soft limit and its seconds. That of replicas is no client's.
    private static bool HasBuffers(string source, string target) => source.Split(' ').Chunk(4).Zip(target.Split(' ').Chunk(4))
        .All(pair => pair is not (["normal" or "pubsub", var hard, var soft, _], [_, var otherHard, var otherSoft, _])
            || (IsAsHigh(hard, otherHard) && IsAsHigh(soft, otherSoft)));

    private static bool SyncsAsOften(string source, string target) => source == "no" || target == "always";

    /// <param name="Accepts">Whether the target's value, the second, serves the clients of the source's as well. They differ.</param>
    private sealed record Rule(string Name, Func<string, string, bool> Accepts, string Effect);
}
