using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Platform.Primitives;

/// <summary>Reads little-endian fields and varints, bounds checked: whatever does not fit reads as zero or empty and sets <see cref="Failed"/>, which is looked at once at the end.</summary>
internal ref struct WireReader(ReadOnlySpan<byte> data)
{
    private readonly ReadOnlySpan<byte> data = data;
    private int at;

    /// <summary>Something was missing or over its limit.</summary>
    public bool Failed { get; private set; }

    /// <summary>All bytes are read.</summary>
    public readonly bool AtEnd => at == data.Length;

    /// <summary>All bytes are read and nothing failed.</summary>
    public readonly bool IsComplete => !Failed && AtEnd;

    /// <summary>Bytes not yet read; 0 after a failure.</summary>
    public readonly int Left => Failed ? 0 : data.Length - at;

    /// <summary>Where the next field begins.</summary>
    public readonly int Position => at;

    public byte U8() => Take(1) is [var b] ? b : (byte)0;

    public bool Flag() => U8() switch { 0 => false, 1 => true, _ => Fail() };

    public ushort U16() => Take(2) is { Length: 2 } b ? BinaryPrimitives.ReadUInt16LittleEndian(b) : (ushort)0;

    public ulong U64() => Take(8) is { Length: 8 } b ? BinaryPrimitives.ReadUInt64LittleEndian(b) : 0;

    public long I64() => (long)U64();

    /// <summary>Seven bits a byte, low first; at most ten bytes.</summary>
    public ulong Varint()
    {
        ulong value = 0;
        for (var shift = 0; shift < 64 && Left > 0; shift += 7)
        {
            var b = data[at++];
            if (shift == 63 && b > 1)
            {
                break;
            }

            value |= (ulong)(b & 0x7f) << shift;
            if (b < 0x80)
            {
                return value;
            }
        }

        Failed = true;
        return 0;
    }

    /// <summary>A varint from 0 to a limit.</summary>
    public int Count(int limit) => (int)Number(0, limit);

    /// <summary>A varint from <paramref name="least"/> to <paramref name="most"/>. Any other value is a failure.</summary>
    public long Number(long least, long most)
    {
        var value = Varint();
        Failed |= value > long.MaxValue || (long)value < least || (long)value > most;
        return Failed ? least : (long)value;
    }

    /// <summary>A node id. The absent id is a failure.</summary>
    public NodeId Node()
    {
        var id = OptionalNode();
        Failed |= id.IsNone;
        return id;
    }

    public NodeId OptionalNode() => new(U64());

    /// <summary>A one-byte length and as many bytes of valid UTF-8.</summary>
    public string ShortText(int limit)
    {
        var bytes = Take(U8());
        Failed |= bytes.Length > limit || !Utf8.IsValid(bytes);
        return Failed ? "" : Encoding.UTF8.GetString(bytes);
    }

    /// <summary>A length and as many bytes.</summary>
    public ReadOnlySpan<byte> Bytes(int limit) => Take(Count(limit));

    /// <summary>Everything that is left.</summary>
    public ReadOnlySpan<byte> Rest() => Take(data.Length - at);

    /// <summary>Marks the input as invalid. Returns false.</summary>
    public bool Fail()
    {
        Failed = true;
        return false;
    }

    /// <summary>The next <paramref name="count"/> bytes.</summary>
    public ReadOnlySpan<byte> Take(int count)
    {
        if (Failed || count > data.Length - at)
        {
            Failed = true;
            return default;
        }

        at += count;
        return data.Slice(at - count, count);
    }
}
