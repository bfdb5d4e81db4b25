using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>The error counters of INFO that have risen lately. They show what clients saw between two polls.</summary>
/// <param name="RoseAt">By the counter's field in INFO.</param>
internal sealed record RecentErrors(ImmutableSortedDictionary<string, DateTimeOffset> RoseAt)
{
    public const string RejectedConnections = "rejected_connections";
    public const string EvictedClients = "evicted_clients";
    public const string TryAgain = "errorstat_TRYAGAIN";
    public const string OutOfMemory = "errorstat_OOM";

    public static readonly RecentErrors None = new(ImmutableSortedDictionary<string, DateTimeOffset>.Empty);

    /// <summary>The errors that only the state of a server or of its cluster causes, with the remedy.</summary>
    public static readonly IReadOnlyList<(string Code, string Remedy)> Replies =
    [
        ("MISCONF", "check its disk"), ("NOREPLICAS", "check its replicas"),
        ("CLUSTERDOWN", "check that every slot has a primary"), ("MASTERDOWN", "check its link to its primary"),
        ("BUSY", "look for a long script in SLOWLOG GET"), ("LOADING", "check why it restarted or resynchronised"),
    ];

    /// <summary>Longer than several polls, so that occasional errors do not make the status flap.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan SyncsKept = TimeSpan.FromMinutes(30);

    private static readonly string[] Fields =
        [RejectedConnections, EvictedClients, TryAgain, OutOfMemory, .. Replies.Select(r => FieldOf(r.Code))];

    /// <summary>A server gives these to monitoring and replication too, our own PING included.</summary>
    private static readonly string[] Indiscriminate =
        [FieldOf("LOADING"), FieldOf("BUSY"), FieldOf("MISCONF"), FieldOf("MASTERDOWN"), FieldOf("CLUSTERDOWN")];

    /// <summary>When it has served a full sync, the oldest first.</summary>
    public ImmutableList<DateTimeOffset> FullSyncs { get; private init; } = [];

    public static string FieldOf(string code) => $"errorstat_{code}";

    public bool Has(string field) => RoseAt.ContainsKey(field);

    /// <summary>After another poll on the same connection.</summary>
    public RecentErrors Next(ServerInfo before, ServerInfo now, DateTimeOffset at)
    {
        long Growth(string field) => now.Count(field) - before.Count(field);
        var hitClients = Indiscriminate.Sum(Growth) is > 0 and var errors && errors > ClientCounters.AdministrativeRejections(before, now);
        var risen = Fields.Where(field => Growth(field) > 0 && (hitClients || !Indiscriminate.Contains(field)));
        return new(RoseAt.RemoveRange(RoseAt.Where(error => at - error.Value > Kept).Select(error => error.Key))
            .SetItems(risen.Select(field => KeyValuePair.Create(field, at))))
        {
            FullSyncs = (Growth("sync_full") > 0 ? FullSyncs.Add(at) : FullSyncs).RemoveAll(sync => at - sync > SyncsKept),
        };
    }
}
