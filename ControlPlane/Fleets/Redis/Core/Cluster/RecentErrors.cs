using System.Collections.Immutable;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>The error counters of INFO that have risen lately. They show what clients saw between two polls.</summary>
/// <param name="RoseAt">By the counter's field in INFO.</param>
internal sealed record RecentErrors(ImmutableSortedDictionary<string, DateTimeOffset> RoseAt)
{
    public const string RejectedConnections = "rejected_connections";
    public const string EvictedClients = "evicted_clients";
    public const string TryAgain = "errorstat_TRYAGAIN";

    public static readonly RecentErrors None = new(ImmutableSortedDictionary<string, DateTimeOffset>.Empty);

    /// <summary>The errors that only the state of a server or of its cluster causes, with the remedy.</summary>
    public static readonly IReadOnlyList<(string Code, string Remedy)> Replies =
    [
        ("OOM", "raise maxmemory, or delete keys"), ("MISCONF", "check its disk"), ("NOREPLICAS", "check its replicas"),
        ("CLUSTERDOWN", "check that every slot has a primary"), ("MASTERDOWN", "check its link to its primary"),
        ("BUSY", "look for a long script in SLOWLOG GET"), ("LOADING", "check why it restarted or resynchronised"),
    ];

    /// <summary>Longer than several polls, so that occasional errors do not make the status flap.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromSeconds(20);

    private static readonly string[] Fields = [RejectedConnections, EvictedClients, TryAgain, .. Replies.Select(r => FieldOf(r.Code))];

    public static string FieldOf(string code) => $"errorstat_{code}";

    public bool Has(string field) => RoseAt.ContainsKey(field);

    /// <summary>After another poll on the same connection.</summary>
    public RecentErrors Next(ServerInfo before, ServerInfo now, DateTimeOffset at) => new(
        RoseAt.RemoveRange(RoseAt.Where(error => at - error.Value > Kept).Select(error => error.Key))
            .SetItems(Fields.Where(field => now.Count(field) > before.Count(field)).Select(field => KeyValuePair.Create(field, at))));
}
