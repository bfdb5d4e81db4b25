using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

[JsonConverter(typeof(JsonStringEnumConverter<CauseKind>))]
internal enum CauseKind
{
    /// <summary>The keys of one slot.</summary>
    [JsonStringEnumMemberName("tenant")]
    Tenant,

    [JsonStringEnumMemberName("hot-key")]
    HotKey,

    [JsonStringEnumMemberName("big-key")]
    BigKey,

    [JsonStringEnumMemberName("slow-command")]
    SlowCommand,

    /// <summary>Load that belongs to no key.</summary>
    [JsonStringEnumMemberName("keyless")]
    Keyless,

    [JsonStringEnumMemberName("cpu-limit")]
    CpuLimit,

    [JsonStringEnumMemberName("replication")]
    Replication,

    /// <summary>Many slots, of which none stands out.</summary>
    [JsonStringEnumMemberName("spread")]
    Spread,

    /// <summary>Slots whose load is not known one by one.</summary>
    [JsonStringEnumMemberName("unknown")]
    Unknown,

    /// <summary>CPU that neither requests nor any counter of the server explain.</summary>
    [JsonStringEnumMemberName("unexplained")]
    Unexplained,
}

/// <summary>One reason why a server is busy.</summary>
/// <param name="Share">Of the server's present CPU, 0..1; null for a CPU limit. A slow command's share overlaps its tenants'.</param>
internal sealed record HeatCause(CauseKind Kind, double? Share)
{
    /// <summary>The server has measured this share. Otherwise it is an estimate.</summary>
    public bool Measured { get; init; }

    /// <summary>The least that its share may be; null unless pipelining makes it uncertain, as is the next.</summary>
    public double? ShareLow { get; init; }

    public double? ShareHigh { get; init; }

    /// <summary>It is one of several causes, any of which may be the first.</summary>
    public bool Tied { get; init; }

    /// <summary>Its usual load, as a share of the server's present CPU; null if unknown.</summary>
    public double? UsualShare { get; init; }

    /// <summary>Nearly all of its load is new. A mere doubling may be an error of the estimate.</summary>
    internal bool IsNew => Share > 5 * UsualShare;

    /// <summary>Whether both are slots that rose alike within a few polls of each other, and so are one change.</summary>
    internal bool RoseWith(HeatCause other) =>
        Slot is not null && other.Slot is not null && IsNew == other.IsNew && (Since - other.Since)?.Duration().TotalSeconds <= 25;

    /// <summary>A weighted mean of its excess over its usual load and over the server's peers, as a share of the present CPU.</summary>
    public double? Excess { get; init; }

    /// <summary>When it rose; null if it is as usual.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The hash tag, prefix or key; null if it is unknown.</summary>
    public string? Name { get; init; }

    public int? Slot { get; init; }

    /// <summary>As in INFO commandstats, such as "cluster|nodes".</summary>
    public string? Command { get; init; }

    /// <summary>The clients that send load without a key, the largest first; null if they are unknown.</summary>
    public IReadOnlyList<NamedClient>? Clients { get; init; }

    /// <summary>The memory of a big key.</summary>
    public long? Bytes { get; init; }

    /// <summary>The longest logged call.</summary>
    public double? LongestMs { get; init; }

    /// <summary>The CPU at which the server is limited.</summary>
    public int? Millicores { get; init; }

    /// <summary>Moving slots would relieve the server without overloading another.</summary>
    public bool MoveHelps { get; init; }

    /// <summary>The cause in words.</summary>
    public string Summary => HeatText.Subject(this);

    /// <summary>Its server is calm, and it neither stalls clients nor takes much of the capacity.</summary>
    public bool Harmless { get; init; }

    /// <summary>Empty if it is harmless.</summary>
    public string Remedy => Harmless ? "" : HeatText.Remedy(this);
}

/// <summary>Why a server is as busy as it is.</summary>
/// <param name="Utilisation">Its CPU as a ratio of its capacity; null if it is unknown.</param>
/// <param name="Causes">A CPU limit first, then the largest excess.</param>
/// <param name="Unknown">What could not be found out, and how to change that.</param>
internal sealed record ServerExplanation(
    string Node, double? Utilisation, NodeCapacity Capacity, IReadOnlyList<HeatCause> Causes, IReadOnlyList<string> Unknown)
{
    /// <summary>Null on ShardConsole's own nodes, as are the next three.</summary>
    public CpuParts? Cpu { get; init; }

    public LimitSources? Limits { get; init; }

    public string? Host { get; init; }

    public RoundTrip? RoundTrip { get; init; }

    public LoadSplit Split { get; init; }

    /// <summary>Too little history tells the main cause yet. The causes are then only listed by their share.</summary>
    public bool Undecided { get; init; }

    /// <summary>What rose, and when, in per cent of the capacity; null if the first cause is as usual.</summary>
    public string? Change { get; init; }

    /// <summary>Null on ShardConsole's own nodes, and while the server does not report it.</summary>
    public MemoryExplanation? Memory { get; init; }

    /// <inheritdoc cref="ServerAccount.IsMostlyKeyless"/>
    internal bool IsMostlyKeyless { get; init; }
}
