using System.Buffers;
using System.Buffers.Binary;

namespace ShardConsole.Shared.Backup;

/// <summary>
/// How a value is encoded in a backup, independent of its layout in a node. Persisted: append only, never renumber.
/// All but strings are stored as <see cref="CollectionPiece"/>.
/// </summary>
public enum BackupValueType : byte
{
    /// <summary>The value's bytes. Counters and bitmaps are strings too.</summary>
    String = 1,
    Hash = 2,
    List = 3,
    Set = 4,
    SortedSet = 5,

    /// <summary>Only read: backups of version 0.6 and earlier have it.</summary>
    StreamWithoutCounts = 6,
    Stream = 7,
}

/// <param name="ExpiresAtMs">Unix milliseconds; 0 if the key does not expire.</param>
public readonly record struct KeyRecord(BackupValueType Type, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, long ExpiresAtMs)
{
    /// <summary>False for the records that continue a large collection.</summary>
    public bool StartsKey =>
        Type == BackupValueType.String || !BinaryPrimitives.TryReadInt64LittleEndian(Value.Span, out var first) || first == 0;
}

/// <summary>The payload of <see cref="FrameKind.Keys"/>: type (1 byte), key length (4), value length (4), expiry (8), key, value.</summary>
public static class KeyRecords
{
    private const int HeaderBytes = 17;

    public static void Write(
        IBufferWriter<byte> output, BackupValueType type, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expiry)
    {
        var size = HeaderBytes + key.Length + value.Length;
        var record = output.GetSpan(size);
        record[0] = (byte)type;
        BinaryPrimitives.WriteInt32LittleEndian(record[1..], key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(record[5..], value.Length);
        BinaryPrimitives.WriteInt64LittleEndian(record[9..], expiry);
        key.CopyTo(record[HeaderBytes..]);
        value.CopyTo(record[(HeaderBytes + key.Length)..]);
        output.Advance(size);
    }

    /// <summary>The records point into <paramref name="payload"/>.</summary>
    /// <exception cref="BackupException">A record is malformed, or its type is unknown.</exception>
    public static IEnumerable<KeyRecord> Read(ReadOnlyMemory<byte> payload)
    {
        while (!payload.IsEmpty)
        {
            var record = ReadFirst(payload);
            payload = payload[(HeaderBytes + record.Key.Length + record.Value.Length)..];
            yield return record;
        }
    }

    private static KeyRecord ReadFirst(ReadOnlyMemory<byte> payload)
    {
        var bytes = payload.Span;
        if (bytes.Length < HeaderBytes)
        {
            throw BackupException.Malformed("a key's header is incomplete");
        }

        long keyLength = BinaryPrimitives.ReadUInt32LittleEndian(bytes[1..]);
        long valueLength = BinaryPrimitives.ReadUInt32LittleEndian(bytes[5..]);
        var expiry = BinaryPrimitives.ReadInt64LittleEndian(bytes[9..]);
        if (HeaderBytes + keyLength + valueLength > bytes.Length || expiry < 0)
        {
            throw BackupException.Malformed("a key has an impossible length or expiry");
        }

        var (type, body) = ((BackupValueType)bytes[0], payload[HeaderBytes..]);
        return Enum.IsDefined(type)
            ? new KeyRecord(type, body[..(int)keyLength], body.Slice((int)keyLength, (int)valueLength), expiry)
            : throw new BackupException($"The backup has a value of type {bytes[0]}, unknown to this version. Upgrade shardconsole.");
    }
}
