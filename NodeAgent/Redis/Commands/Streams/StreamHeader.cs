using System.Buffers.Binary;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Streams;

/// <summary>A stream's metadata. Persisted as its <see cref="Collection.Header"/>, in this order, big-endian.</summary>
internal readonly record struct StreamHeader(StreamId LastId, StreamId MaxDeletedId, ulong EntriesAdded)
{
    public const int Bytes = (2 * StreamId.Bytes) + sizeof(ulong);

    /// <summary>All zero for an absent key.</summary>
    public static StreamHeader Of(Collection stream) => stream.Header is { Length: Bytes } bytes
        ? new(StreamId.Read(bytes), StreamId.Read(bytes[StreamId.Bytes..]), BinaryPrimitives.ReadUInt64BigEndian(bytes[^sizeof(ulong)..]))
        : default;

    public void Store(Collection stream) => stream.Header = Write(stackalloc byte[Bytes]);

    /// <summary>Writes the stored form into a buffer of <see cref="Bytes"/> bytes and returns it.</summary>
    public ReadOnlySpan<byte> Write(Span<byte> buffer)
    {
        _ = LastId.Write(buffer);
        _ = MaxDeletedId.Write(buffer[StreamId.Bytes..]);
        BinaryPrimitives.WriteUInt64BigEndian(buffer[(2 * StreamId.Bytes)..], EntriesAdded);
        return buffer[..Bytes];
    }
}
