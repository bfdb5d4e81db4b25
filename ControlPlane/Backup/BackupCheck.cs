using System.Text.RegularExpressions;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>What a verified backup holds.</summary>
/// <param name="Bytes">Of the whole file.</param>
/// <param name="DiscardedParts">The numbers of the parts to skip, counted from 1.</param>
internal sealed record BackupSummary(BackupHeader Header, long Bytes, long Keys, long ExpiringKeys, IReadOnlySet<int> DiscardedParts)
{
    /// <summary>The source of each function library.</summary>
    public IReadOnlyList<byte[]> Libraries { get; init; } = [];
}

/// <summary>
/// Verifies what checksums cannot: that frames come in order, every segment is present exactly once, each part has the keys that its
/// shard counted, and this version can restore all of it.
/// </summary>
internal sealed partial class BackupCheck
{
    private const string Database = "control-plane.db";
    private const int MaxFiles = 10_000;

    private readonly BackupHeader header;
    private readonly HashSet<string> files = [];
    private readonly HashSet<int> segments = [];
    private readonly HashSet<int> discarded = [];
    private readonly List<byte[]> libraries = [];
    private long fileBytesLeft;
    private OpenPart? open;
    private int parts;
    private long keys;
    private long expiringKeys;

    private BackupCheck(BackupHeader header) => this.header = header;

    /// <summary>Reads a backup to its end.</summary>
    /// <param name="progress">Receives the ratio of segments that have been read, after each frame.</param>
    /// <exception cref="BackupException">The backup is not complete and intact.</exception>
    public static async Task<BackupSummary> RunAsync(FrameReader reader, Action<double> progress, CancellationToken cancellation)
    {
        var first = await reader.ReadAsync(cancellation);
        Require(first.Kind == FrameKind.Header, "it has no header");
        var check = new BackupCheck(first.As<BackupHeader>());
        var isUnbound = check.header is { HasKeys: false, SegmentCount: 0 };
        Require(isUnbound || Slot.IsSegmentCount(check.header.SegmentCount), "its segment count is invalid");
        Frame frame;
        do
        {
            frame = await reader.ReadAsync(cancellation);
            check.Take(frame);
            progress(check.Progress());
        }
        while (frame.Kind != FrameKind.End);

        return new BackupSummary(check.header, reader.Position, check.keys, check.expiringKeys, check.discarded)
        {
            Libraries = check.libraries,
        };
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw BackupException.Malformed(problem);
        }
    }

    [GeneratedRegex(@"\A(keys/)?[A-Za-z0-9][A-Za-z0-9._-]{0,99}\z")]
    private static partial Regex FileName();

    private double Progress() =>
        (segments.Count + (open is null ? 0 : (double)open.Segments.Count * open.Keys / Math.Max(1, open.Part.Keys)))
        / Math.Max(1, header.SegmentCount);

    private void Take(Frame frame)
    {
        Require(fileBytesLeft == 0 || (fileBytesLeft > 0 && frame.Kind == FrameKind.FileData), "a file has the wrong length");
        switch (frame.Kind)
        {
            case FrameKind.File when parts == 0:
                var file = frame.As<StateFile>();
                Require(FileName().IsMatch(file.Name) && files.Add(file.Name) && files.Count <= MaxFiles, "a file has an invalid name");
                fileBytesLeft = file.Bytes;
                break;
            case FrameKind.FileData when fileBytesLeft > 0:
                fileBytesLeft -= frame.Payload.Length;
                break;
            case FrameKind.Part when open is null && header.HasKeys:
                (open, parts) = (new OpenPart(frame.As<ShardPart>()), parts + 1);
                break;
            case FrameKind.Keys when open is not null:
                TakeKeys(open, frame.Payload);
                break;
            case FrameKind.Library when open is not null && open.Segments.Contains(0):
                open.LibraryBytes += frame.Payload.Length;
                Require(!frame.Payload.IsEmpty && open.LibraryBytes <= BackupFormat.MaxLibraryBytes, "a library has an invalid size");
                open.Libraries.Add(frame.Payload.ToArray());
                break;
            case FrameKind.PartEnd when open is not null:
                Require(open.Keys == open.Part.Keys, $"a part of {open.Part.Shard} has {open.Keys} keys instead of {open.Part.Keys}");
                Require(open.Unfinished.Count == 0, "a collection is incomplete");
                Require(open.Segments.All(s => s >= 0 && s < header.SegmentCount && segments.Add(s)), "a segment is invalid or repeated");
                libraries.AddRange(open.Libraries);
                (keys, expiringKeys, open) = (keys + open.Keys, expiringKeys + open.ExpiringKeys, null);
                break;
            case FrameKind.PartDiscarded when open is not null:
                Require(discarded.Add(parts) && discarded.Count <= KeyCollector.MaxDiscardedParts + 1, "too many parts were discarded");
                open = null;
                break;
            case FrameKind.End when open is null:
                Require(files.Contains(Database), "the control plane's database is missing");
                Require(!header.HasKeys || segments.Count == header.SegmentCount, "segments are missing");
                break;
            default:
                throw BackupException.Malformed($"a frame of kind {frame.Kind} is out of place");
        }
    }

    private void TakeKeys(OpenPart part, ReadOnlyMemory<byte> payload)
    {
        foreach (var key in KeyRecords.Read(payload))
        {
            var segment = SegmentId.OfSlot(Slot.Of(key.Key.Span), header.SegmentCount);
            Require(part.Segments.Contains(segment.Value), "a key is in the wrong part");
            part.Keys += key.StartsKey ? 1 : 0;
            part.ExpiringKeys += key.StartsKey && key.ExpiresAtMs != 0 ? 1 : 0;
            if (CollectionPiece.Of(key) is { } piece && (piece.First > 0 || !piece.IsLast))
            {
                TakePiece(part, segment, key, piece);
            }
        }
    }

    private static void TakePiece(OpenPart part, SegmentId segment, KeyRecord key, CollectionPiece piece)
    {
        var position = (Convert.ToBase64String(key.Key.Span), key.Type, piece.Total, Next: piece.First);
        var continues = part.Unfinished.Remove(segment, out var expected);
        Require(continues ? position == expected : piece.First == 0, "a collection's records are out of order");
        if (!piece.IsLast)
        {
            part.Unfinished[segment] = position with { Next = piece.First + piece.Count };
        }
    }

    private sealed class OpenPart(ShardPart part)
    {
        public ShardPart Part { get; } = part;

        public HashSet<int> Segments { get; } = [.. part.Segments];

        /// <summary>Each segment has at most one collection of which records are still to come.</summary>
        public Dictionary<SegmentId, (string Key, BackupValueType Type, long Total, long Next)> Unfinished { get; } = [];

        public List<byte[]> Libraries { get; } = [];

        public long LibraryBytes { get; set; }

        public long Keys { get; set; }

        public long ExpiringKeys { get; set; }
    }
}
