using System.Security.Cryptography;
using System.Text.Json;

namespace ShardConsole.Shared.Backup;

/// <summary>What a frame holds. Persisted: append only, never renumber.</summary>
public enum FrameKind : byte
{
    /// <summary>A <see cref="BackupHeader"/>. Always the first frame of a backup.</summary>
    Header = 1,

    /// <summary>A <see cref="StateFile"/>. Its content follows as <see cref="FileData"/>.</summary>
    File = 2,
    FileData = 3,

    /// <summary>A <see cref="ShardPart"/>. Its keys follow as <see cref="Keys"/>.</summary>
    Part = 4,

    /// <summary>Whole <see cref="KeyRecords"/>.</summary>
    Keys = 5,
    PartEnd = 6,

    /// <summary>The node failed during the part. Readers skip the part; later ones hold its segments.</summary>
    PartDiscarded = 7,
    End = 8,

    /// <summary>Replaces <see cref="End"/>: the reason why the sender gave up, in UTF-8.</summary>
    Failure = 9,

    /// <summary>The source of one function library. The part that has segment 0 holds all of them.</summary>
    Library = 10,
}

/// <summary>
/// The framing of a backup file, and of a shard's snapshot on its way from a node; see docs/reference/files.md.
/// Each checksum includes the previous one, so a missing, repeated or reordered frame is detected.
/// </summary>
public static class BackupFormat
{
    /// <summary>Writers end a frame at about this size.</summary>
    public const int TargetFrameBytes = 1 << 20;

    /// <summary>A string or an element is never split, and may have 512 MiB.</summary>
    public const int MaxFrameBytes = 520 << 20;

    /// <summary>The limit on all function libraries of a cluster, and so of a backup.</summary>
    public const int MaxLibraryBytes = 16 << 20;

    internal const uint Version = 1;
    internal const int PreambleBytes = 12;
    internal const int FrameHeaderBytes = 9;
    internal const int ChecksumBytes = SHA256.HashSizeInBytes;

    /// <summary>The first bytes of every backup.</summary>
    public static ReadOnlySpan<byte> Magic => "SCBACKUP"u8;

    /// <summary>Replaces the previous frame's checksum with this frame's.</summary>
    internal static void Chain(Span<byte> checksum, ReadOnlySpan<byte> header, ReadOnlySpan<byte> payload)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(checksum);
        hash.AppendData(header);
        hash.AppendData(payload);
        _ = hash.GetHashAndReset(checksum);
    }
}

/// <summary>A frame whose checksum was verified. The payload is valid until the next read.</summary>
public readonly record struct Frame(FrameKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <exception cref="BackupException">The payload is not a <typeparamref name="T"/>.</exception>
    public T As<T>()
    {
        try
        {
            return (T?)JsonSerializer.Deserialize(Payload.Span, typeof(T), BackupJson.Default) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw BackupException.Malformed($"a frame of kind {Kind} cannot be parsed");
        }
    }
}

/// <summary>Persisted as JSON: add fields, never rename one.</summary>
/// <param name="HasKeys">False for a Valkey or Redis Cluster and for a simulation.</param>
public sealed record BackupHeader(DateTimeOffset CreatedAt, string ClusterId, int SegmentCount, bool HasKeys);

/// <summary>A file of the control plane's data folder. Persisted as JSON.</summary>
/// <param name="Name">Relative to the folder, with forward slashes.</param>
public sealed record StateFile(string Name, long Bytes);

/// <summary>Segments of one shard as of one index of its log. Persisted as JSON.</summary>
public sealed record ShardPart(string Shard, ulong Index, IReadOnlyList<int> Segments, long Keys);

/// <summary>Asks a shard's leader for a snapshot of those of these segments that the shard owns.</summary>
public sealed record ShardPartRequest(IReadOnlyList<int> Segments);
