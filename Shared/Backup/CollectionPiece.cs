using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace ShardConsole.Shared.Backup;

/// <summary>
/// The value of a collection's record: a run of its elements. A large collection has several records, in order.
/// <para>
/// Persisted: the index of the first element (8 bytes), the collection's element count (8), then strings, each after its length (4).
/// An element is a list item or set member; a field and its value; a score in decimal and its member; or a stream entry's id and its
/// fields and values, nested as strings in one string. A stream's records begin with its <see cref="StreamState"/>.
/// </para>
/// </summary>
/// <param name="Stream">Null unless it is a stream.</param>
public sealed record CollectionPiece(long First, long Count, long Total, StreamState? Stream, List<ReadOnlyMemory<byte>> Strings)
{
    private const int HeaderBytes = 16;

    public bool IsLast => First + Count == Total;

    public static void WriteHeader(IBufferWriter<byte> output, long first, long total)
    {
        var header = output.GetSpan(HeaderBytes);
        BinaryPrimitives.WriteInt64LittleEndian(header, first);
        BinaryPrimitives.WriteInt64LittleEndian(header[8..], total);
        output.Advance(HeaderBytes);
    }

    public static void WriteString(IBufferWriter<byte> output, ReadOnlySpan<byte> text)
    {
        var span = output.GetSpan(sizeof(int) + text.Length);
        BinaryPrimitives.WriteInt32LittleEndian(span, text.Length);
        text.CopyTo(span[sizeof(int)..]);
        output.Advance(sizeof(int) + text.Length);
    }

    /// <summary>Null for a string. The piece points into the record.</summary>
    /// <exception cref="BackupException">The value is malformed.</exception>
    public static CollectionPiece? Of(in KeyRecord key)
    {
        if (key.Type == BackupValueType.String)
        {
            return null;
        }

        Require(key.Value.Length >= HeaderBytes);
        var first = BinaryPrimitives.ReadInt64LittleEndian(key.Value.Span);
        var total = BinaryPrimitives.ReadInt64LittleEndian(key.Value.Span[8..]);
        var strings = Split(key.Value[HeaderBytes..]);
        StreamState? stream = null;
        if (key.Type is BackupValueType.Stream or BackupValueType.StreamWithoutCounts)
        {
            stream = TakeStreamState(strings, key.Type, total);
            Require(strings.Where((_, i) => i % 2 == 1).All(entry => Split(entry).Count is > 0 and var count && count % 2 == 0));
        }

        var (elements, rest) = Math.DivRem(strings.Count, key.Type is BackupValueType.List or BackupValueType.Set ? 1 : 2);
        Require(rest == 0 && first >= 0 && total >= first && elements <= total - first);
        Require(elements > 0 || (total == 0 && stream is not null));
        return new CollectionPiece(first, elements, total, stream, strings);
    }

    internal static List<ReadOnlyMemory<byte>> Split(ReadOnlyMemory<byte> bytes)
    {
        var strings = new List<ReadOnlyMemory<byte>>();
        while (!bytes.IsEmpty)
        {
            Require(BinaryPrimitives.TryReadInt32LittleEndian(bytes.Span, out var length) && (uint)length <= bytes.Length - sizeof(int));
            strings.Add(bytes.Slice(sizeof(int), length));
            bytes = bytes[(sizeof(int) + length)..];
        }

        return strings;
    }

    private static StreamState TakeStreamState(List<ReadOnlyMemory<byte>> strings, BackupValueType type, long total)
    {
        var hasCounts = type == BackupValueType.Stream;
        var length = hasCounts ? 3 : 1;
        Require(strings.Count >= length);
        var state = hasCounts
            ? new StreamState(strings[0], strings[1], strings[2])
            : new StreamState(strings[0], "0-0"u8.ToArray(), Encoding.ASCII.GetBytes(total.ToString(CultureInfo.InvariantCulture)));
        strings.RemoveRange(0, length);
        return state;
    }

    private static void Require(bool condition)
    {
        if (!condition)
        {
            throw BackupException.Malformed("a collection's elements are malformed");
        }
    }
}

/// <summary>What a stream has beside its entries, as the arguments of XSETID. Persisted as three strings, in this order.</summary>
public sealed record StreamState(ReadOnlyMemory<byte> LastId, ReadOnlyMemory<byte> MaxDeletedId, ReadOnlyMemory<byte> EntriesAdded);
