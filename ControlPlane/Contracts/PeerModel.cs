using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>How a cluster's control plane responds.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<PeerContact>))]
internal enum PeerContact
{
    [JsonStringEnumMemberName("connected")]
    Connected,

    /// <summary>The first request is under way.</summary>
    [JsonStringEnumMemberName("connecting")]
    Connecting,

    /// <summary>It responds late, or not in time.</summary>
    [JsonStringEnumMemberName("slow")]
    Slow,

    /// <summary>It rejects the key, or the key cannot be read.</summary>
    [JsonStringEnumMemberName("denied")]
    Denied,

    [JsonStringEnumMemberName("unreachable")]
    Unreachable,
}

/// <summary>What a control plane tells its peers about its cluster. Times are its model time.</summary>
/// <param name="NextOverloadAt">When a shard or node first exceeds its limit; null if that is not predicted.</param>
/// <param name="Primaries">Null if unknown. On ShardConsole's own nodes, each node counts as a primary.</param>
/// <param name="PrimariesNeeded">At the peak of the next day; null if unknown.</param>
/// <param name="SingleSignOn">Whether its console offers single sign-on.</param>
internal sealed record ClusterBrief(
    string ClusterId, string Name, string Version, ClusterStatus Status, string StatusReason, DateTimeOffset Now,
    DateTimeOffset? NextOverloadAt, int PlansWaiting, int? Primaries, int? PrimariesNeeded, bool SingleSignOn)
{
    /// <summary>Whether a forecast exists. Without one, only a current overload is known.</summary>
    public bool HasForecast { get; init; }

    /// <summary>Differs for each start. A control plane recognizes itself among its peers by it.</summary>
    public string Process { get; init; } = "";

    internal TimeSpan? UntilOverload => NextOverloadAt - Now;

    internal bool IsShort => PrimariesNeeded > Primaries;

    internal string OverloadText => UntilOverload is not { } wait ? HasForecast ? "none predicted" : Show.Nothing
        : wait < TimeSpan.FromMinutes(1) ? "now" : $"in {Show.Duration(wait)}";
}

/// <summary>This cluster, or one of its peers.</summary>
/// <param name="Name">A peer's name in the peers file.</param>
/// <param name="Url">The address of its console; null for this cluster.</param>
/// <param name="Problem">Why the contact is not "connected", and the remedy; otherwise null.</param>
/// <param name="SeenAt">Its last response, in real time; null before the first.</param>
/// <param name="Brief">Null unless the last request succeeded.</param>
internal sealed record ClusterEntry(
    string Name, string? Url, PeerContact Contact, string? Problem, DateTimeOffset? SeenAt, ClusterBrief? Brief);

/// <summary>This cluster and its peers.</summary>
/// <param name="Items">The worst first.</param>
/// <param name="Problem">Why a change of the peers file is not in force; otherwise null.</param>
internal sealed record ClusterList(IReadOnlyList<ClusterEntry> Items, string? Problem);

/// <summary>Answers from memory, and never waits for a peer. Safe for concurrent use.</summary>
internal interface IClusterDirectory
{
    ClusterBrief Own();

    ClusterList All();
}
