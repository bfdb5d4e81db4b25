using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts;

[JsonConverter(typeof(JsonStringEnumConverter<MemoryKind>))]
internal enum MemoryKind
{
    /// <summary>The keys with one prefix, without the big ones.</summary>
    [JsonStringEnumMemberName("prefix")]
    Prefix,

    [JsonStringEnumMemberName("big-key")]
    BigKey,

    /// <summary>Keys without a known prefix, and the tables that hold all keys.</summary>
    [JsonStringEnumMemberName("data")]
    Data,

    [JsonStringEnumMemberName("client-buffers")]
    ClientBuffers,

    /// <summary>The backlog, and the buffers for replicas, slot migrations and the AOF.</summary>
    [JsonStringEnumMemberName("replication")]
    Replication,

    [JsonStringEnumMemberName("scripts")]
    Scripts,

    /// <summary>Pages that were copied for a running fork.</summary>
    [JsonStringEnumMemberName("fork")]
    Fork,

    [JsonStringEnumMemberName("fragmentation")]
    Fragmentation,

    [JsonStringEnumMemberName("other")]
    Other,

    /// <summary>Segments that one of our nodes is receiving, or retains for a rollback.</summary>
    [JsonStringEnumMemberName("copies")]
    Copies,

    /// <summary>The keys that the server remembers for client-side caching.</summary>
    [JsonStringEnumMemberName("tracking")]
    Tracking,
}

/// <summary>One part of a server's memory. Prefixes and big keys are estimated; the server measures the others.</summary>
internal sealed record MemoryCause(MemoryKind Kind, long Bytes)
{
    /// <summary>The prefix or the key.</summary>
    public string? Name { get; init; }

    /// <summary>The slot of a big key.</summary>
    public int? Slot { get; init; }

    /// <summary>The mean size of a prefix's keys.</summary>
    internal double? BytesPerKey { get; init; }

    /// <summary>Null unless it grows steadily.</summary>
    public double? BytesPerSecond { get; init; }

    /// <summary>More primaries, or another placement, would divide it.</summary>
    public bool MoveHelps => Kind is MemoryKind.Prefix or MemoryKind.Data;

    public string Summary => MemoryText.Subject(this);

    /// <summary>It does not grow, and its server is less than half full, so it needs no remedy.</summary>
    public bool Harmless { get; init; }

    public string Remedy => Harmless ? "" : MemoryText.Remedy(this);
}

/// <summary>Why a server is as full as it is.</summary>
/// <param name="UsedBytes">What the server compares with maxmemory.</param>
/// <param name="ResidentBytes">What a container compares with its limit; null if unknown.</param>
/// <param name="MaxMemoryBytes">Null without maxmemory.</param>
/// <param name="ContainerBytes">The stated limit; null without one.</param>
/// <param name="Causes">The fastest growth first, then the largest part.</param>
internal sealed record MemoryExplanation(
    long UsedBytes, long? ResidentBytes, long? MaxMemoryBytes, long? ContainerBytes, IReadOnlyList<MemoryCause> Causes)
{
    /// <summary>When the present growth reaches the first limit; null without growth, or if it is too young to tell.</summary>
    public DateTimeOffset? FullAt { get; init; }

    internal long UsedWithoutCopies => UsedBytes - Causes.Where(cause => cause.Kind == MemoryKind.Copies).Sum(cause => cause.Bytes);
}
