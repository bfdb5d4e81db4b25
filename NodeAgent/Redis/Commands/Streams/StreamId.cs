using System.Buffers.Binary;
using System.Globalization;
using System.Text.Unicode;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Streams;

/// <summary>A stream entry's id. Persisted as 16 big-endian bytes, so that bytewise order is id order.</summary>
/// <param name="Value">Milliseconds in the high half, the sequence number in the low half.</param>
internal readonly record struct StreamId(UInt128 Value)
{
    public const int Bytes = 16;

    public const string Invalid = "ERR Invalid stream ID specified as stream command argument";

    public static readonly StreamId Max = new(UInt128.MaxValue);

    private const int MaxTextBytes = 127;

    public StreamId(ulong ms, ulong sequence)
        : this(new UInt128(ms, sequence))
    {
    }

    public ulong Ms => (ulong)(Value >> 64);

    public ulong Sequence => (ulong)Value;

    public static StreamId Read(ReadOnlySpan<byte> bytes) => new(BinaryPrimitives.ReadUInt128BigEndian(bytes));

    /// <summary>Parses "ms-sequence" or "ms".</summary>
    /// <param name="defaultSequence">The sequence number of the short form.</param>
    public static bool TryParse(ReadOnlySpan<byte> text, out StreamId id, ulong defaultSequence = 0)
    {
        var (dash, sequence) = (text.IndexOf((byte)'-'), defaultSequence);
        var isValid = TryParsePart(dash < 0 ? text : text[..dash], out var ms)
            && (dash < 0 || TryParsePart(text[(dash + 1)..], out sequence));
        id = new StreamId(ms, sequence);
        return isValid && text.Length <= MaxTextBytes;
    }

    /// <summary>Writes the stored form into a buffer of <see cref="Bytes"/> bytes and returns it.</summary>
    public ReadOnlySpan<byte> Write(Span<byte> buffer)
    {
        BinaryPrimitives.WriteUInt128BigEndian(buffer, Value);
        return buffer[..Bytes];
    }

    public void Reply(RespWriter reply)
    {
        Span<byte> text = stackalloc byte[(2 * RespNumber.MaxIntegerLength) + 1];
        _ = Utf8.TryWrite(text, CultureInfo.InvariantCulture, $"{Ms}-{Sequence}", out var length);
        reply.Bulk(text[..length]);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Ms}-{Sequence}");

    private static bool TryParsePart(ReadOnlySpan<byte> text, out ulong number) =>
        ulong.TryParse(text, NumberStyles.AllowLeadingWhite | NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number)
        && text[^1] != 0;
}
