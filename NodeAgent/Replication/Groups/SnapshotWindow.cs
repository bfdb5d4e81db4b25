using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>A piece of a snapshot as its sender keeps it until it is answered.</summary>
internal readonly record struct SentPiece(uint Number, SnapshotPieceKind Kind, SegmentId Segment, ulong AppliedIndex, ReadOnlyMemory<byte> Content);

/// <summary>
/// The pieces of one transfer that were sent and not answered, oldest first. After a silence they go again, the wait doubling up to a fifth of the limit, so that a transfer
/// outlives a connection that ended: the receiver takes each piece once, in order. Times in milliseconds.
/// </summary>
internal sealed class SnapshotWindow(SnapshotOptions options, long now)
{
    private readonly Queue<SentPiece> pieces = new();
    private uint next;
    private long bytes;
    private long movedAt = now;
    private long waitMs = options.RepeatMs;
    private long repeatAt = now + options.RepeatMs;

    /// <summary>Whether another piece may be sent before an answer comes.</summary>
    public bool HasRoom => bytes < options.WindowBytes;

    /// <summary>Whether everything that was sent is answered.</summary>
    public bool IsEmpty => pieces.Count == 0;

    /// <summary>Numbers the next piece and keeps it.</summary>
    public SentPiece Add(SnapshotPieceKind kind, SegmentId segment, ulong appliedIndex, ReadOnlyMemory<byte> content)
    {
        var piece = new SentPiece(next++, kind, segment, appliedIndex, content);
        pieces.Enqueue(piece);
        bytes += content.Length;
        return piece;
    }

    /// <summary>The receiver has everything up to <paramref name="number"/>.</summary>
    public void Answer(uint number, long now)
    {
        while (pieces.TryPeek(out var piece) && piece.Number <= number)
        {
            bytes -= pieces.Dequeue().Content.Length;
            (movedAt, waitMs) = (now, options.RepeatMs);
            repeatAt = now + waitMs;
        }
    }

    /// <summary>What is to be sent again now: nothing, or all that is not answered.</summary>
    public IReadOnlyCollection<SentPiece> Repeat(long now)
    {
        if (now < repeatAt)
        {
            return [];
        }

        waitMs = Math.Min(waitMs * 2, options.StallMs / 5);
        repeatAt = now + waitMs;
        return pieces;
    }

    /// <summary>Whether nothing was answered for so long that the transfer is given up.</summary>
    public bool IsStalled(long now) => now - movedAt > options.StallMs;
}
