using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.State.Tables.Collections;
using ShardConsole.Shared.Backup;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// Encodes one table's keys as <see cref="KeyRecords"/>, for backups and exports. A new <see cref="ValueKind"/> needs a case here.
/// </summary>
/// <param name="pages">Must keep a collection's pages unchanged until its last record is written.</param>
internal sealed class BackupValues(IPageSource pages)
{
    /// <summary>A collection's record ends with the element that exceeds this.</summary>
    private const int PieceBytes = 64 << 10;

    private const int StreamIdBytes = 16;

    private readonly Queue<(byte[] Key, ValueKind Kind, byte[] Value, long ExpiresAtMs)> large = new();
    private readonly ArrayBufferWriter<byte> piece = new();
    private long nextRank;

    /// <summary>A visitor that appends each key's record. A collection that has pages is left to <see cref="TryWriteLarge"/>.</summary>
    public KeyVisitor WriterTo(IBufferWriter<byte> output) => (key, in value) =>
    {
        if (value.Kind == ValueKind.String)
        {
            KeyRecords.Write(output, BackupValueType.String, key, value.Bytes, value.ExpiresAtMs);
        }
        else if (CollectionValue.HasPages(value))
        {
            large.Enqueue((key.ToArray(), value.Kind, value.Bytes.ToArray(), value.ExpiresAtMs));
        }
        else
        {
            _ = WritePiece(output, key, value, 0, int.MaxValue);
        }

        return true;
    };

    /// <summary>Appends the next record of a large collection that was visited. False if there is none.</summary>
    public bool TryWriteLarge(IBufferWriter<byte> output)
    {
        if (!large.TryPeek(out var next))
        {
            return false;
        }

        nextRank = WritePiece(output, next.Key, new StoredValue(next.Kind, next.Value, next.ExpiresAtMs), nextRank, PieceBytes);
        if (nextRank == 0)
        {
            large.Dequeue();
        }

        return true;
    }

    private static BackupValueType TypeOf(ValueKind kind) => kind switch
    {
        ValueKind.Hash => BackupValueType.Hash,
        ValueKind.List => BackupValueType.List,
        ValueKind.Set => BackupValueType.Set,
        ValueKind.SortedSet => BackupValueType.SortedSet,
        ValueKind.Stream => BackupValueType.Stream,
        _ => throw new BackupException($"Values of type {kind} cannot be saved by this version."),
    };

    private static byte[] StreamId(ReadOnlySpan<byte> id) =>
        Encoding.ASCII.GetBytes($"{BinaryPrimitives.ReadUInt64BigEndian(id)}-{BinaryPrimitives.ReadUInt64BigEndian(id[8..])}");

    private static byte[] ScoreText(double score) => Encoding.ASCII.GetBytes(
        double.IsInfinity(score) ? (score > 0 ? "inf" : "-inf") : score.ToString("R", CultureInfo.InvariantCulture));

    private static ReadOnlySpan<byte> StreamFields(ReadOnlySpan<byte> stored)
    {
        var fields = new ArrayBufferWriter<byte>();
        for (var reader = new WireReader(stored); reader.Left > 0;)
        {
            CollectionPiece.WriteString(fields, reader.Bytes(int.MaxValue));
        }

        return fields.WrittenSpan;
    }

    /// <summary>Returns the rank at which the next record starts; 0 after the last one.</summary>
    private long WritePiece(IBufferWriter<byte> output, ReadOnlySpan<byte> key, in StoredValue value, long rank, int maxBytes)
    {
        var type = TypeOf(value.Kind);
        using var collection = Collection.Read(pages, value.Kind, value);
        piece.ResetWrittenCount();
        CollectionPiece.WriteHeader(piece, rank, collection.Count);
        if (type == BackupValueType.Stream)
        {
            WriteStreamState(collection.Header, collection.Count);
        }

        for (var elements = collection.Elements(rank); piece.WrittenCount < maxBytes && elements.MoveNext(); rank++)
        {
            WriteElement(type, elements.Current);
        }

        KeyRecords.Write(output, type, key, piece.WrittenSpan, value.ExpiresAtMs);
        return rank < collection.Count ? rank : 0;
    }

    /// <param name="header">The last id, the highest deleted id, and the count of added entries, big-endian.</param>
    private void WriteStreamState(ReadOnlySpan<byte> header, long length)
    {
        var lastId = header[..StreamIdBytes];
        var maxDeletedId = header.Slice(StreamIdBytes, StreamIdBytes);

        // A stream can reach values that XSETID refuses, and then its restore would fail.
        var added = Math.Clamp(BinaryPrimitives.ReadUInt64BigEndian(header[(2 * StreamIdBytes)..]), (ulong)length, long.MaxValue);
        CollectionPiece.WriteString(piece, StreamId(lastId));
        CollectionPiece.WriteString(piece, StreamId(maxDeletedId.SequenceCompareTo(lastId) > 0 ? lastId : maxDeletedId));
        CollectionPiece.WriteString(piece, Encoding.ASCII.GetBytes(added.ToString(CultureInfo.InvariantCulture)));
    }

    private void WriteElement(BackupValueType type, in Element element)
    {
        if (type != BackupValueType.List)
        {
            CollectionPiece.WriteString(piece, type switch
            {
                BackupValueType.SortedSet => ScoreText(ScoreKey.Read(element.Key)),
                BackupValueType.Stream => StreamId(element.Key),
                _ => element.Key,
            });
        }

        if (type != BackupValueType.Set)
        {
            CollectionPiece.WriteString(piece, type switch
            {
                BackupValueType.SortedSet => element.Key[ScoreKey.Bytes..],
                BackupValueType.Stream => StreamFields(element.Value),
                _ => element.Value,
            });
        }
    }
}
