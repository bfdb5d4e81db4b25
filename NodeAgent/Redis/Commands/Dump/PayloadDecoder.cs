using System.Globalization;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>Decodes a DUMP payload: a type, a value in that type's RDB encoding, and a <see cref="PayloadFooter"/>.</summary>
internal static class PayloadDecoder
{
    // The containers of a quicklist node since Redis 7.0.
    private const ulong PlainNode = 1;
    private const ulong PackedNode = 2;

    /// <exception cref="PayloadException">The payload is damaged, unsupported or too large.</exception>
    public static RestoredValue Decode(ReadOnlySpan<byte> payload, int maxValueBytes)
    {
        if (!PayloadFooter.IsValid(payload))
        {
            throw new PayloadException(PayloadFooter.Invalid);
        }

        var budget = new RestoreBudget(maxValueBytes);
        var reader = new RdbReader(payload[..^PayloadFooter.Bytes], budget);
        var type = (RdbType)reader.Bytes.Byte();
        var value = new RestoredValue(KindOf(type), budget);
        ReadValue(ref reader, type, value);
        PayloadException.Require(reader.Bytes.Left == 0 && (value.Count > 0 || value.Kind is ValueKind.String or ValueKind.Stream));
        return value;
    }

    private static ValueKind KindOf(RdbType type) => type switch
    {
        RdbType.String => ValueKind.String,
        RdbType.List or RdbType.ListZiplist or RdbType.ListQuicklist or RdbType.ListQuicklist2 => ValueKind.List,
        RdbType.Set or RdbType.SetIntset or RdbType.SetListpack => ValueKind.Set,
        RdbType.SortedSet or RdbType.SortedSetText or RdbType.SortedSetZiplist or RdbType.SortedSetListpack => ValueKind.SortedSet,
        RdbType.Hash or RdbType.HashZiplist or RdbType.HashListpack => ValueKind.Hash,
        RdbType.Stream or RdbType.Stream2 or RdbType.Stream3 => ValueKind.Stream,
        _ => throw new PayloadException(
            $"ERR Bad data format: RDB type {(int)type} is not supported (module values, zipmaps and hash field expiries are not)"),
    };

    private static void ReadValue(ref RdbReader reader, RdbType type, RestoredValue value)
    {
        switch (type)
        {
            case RdbType.String:
                value.SetString(reader.String());
                break;
            case RdbType.Stream or RdbType.Stream2 or RdbType.Stream3:
                RdbStream.Read(ref reader, type, value);
                break;
            case RdbType.SetIntset:
                ReadPacked(reader.String(), Packing.Intset, value);
                break;
            case RdbType.ListZiplist or RdbType.SortedSetZiplist or RdbType.HashZiplist:
                ReadPacked(reader.String(), Packing.Ziplist, value);
                break;
            case RdbType.SetListpack or RdbType.SortedSetListpack or RdbType.HashListpack:
                ReadPacked(reader.String(), Packing.Listpack, value);
                break;
            default:
                for (var parts = reader.Length(); parts > 0; parts--)
                {
                    ReadPart(ref reader, type, value);
                }

                break;
        }
    }

    /// <summary>Reads one element, or one node of a quicklist.</summary>
    private static void ReadPart(ref RdbReader reader, RdbType type, RestoredValue value)
    {
        var container = type == RdbType.ListQuicklist2 ? reader.Length() : 0;
        var first = reader.String();
        switch (type)
        {
            case RdbType.ListQuicklist:
                ReadPacked(first, Packing.Ziplist, value);
                break;
            case RdbType.ListQuicklist2 when container != PlainNode:
                PayloadException.Require(container == PackedNode);
                ReadPacked(first, Packing.Listpack, value);
                break;
            case RdbType.List or RdbType.ListQuicklist2:
                value.Add([], first);
                break;
            case RdbType.SortedSet:
                value.Add(first, BitConverter.UInt64BitsToDouble(reader.Bytes.LittleEndian(sizeof(double))));
                break;
            case RdbType.SortedSetText:
                value.Add(first, reader.Bytes.Byte() switch
                {
                    253 => double.NaN,
                    254 => double.PositiveInfinity,
                    255 => double.NegativeInfinity,
                    var length => ScoreOf(reader.Bytes.Take(length)),
                });
                break;
            default:
                value.Add(first, type == RdbType.Hash ? reader.String() : []);
                break;
        }
    }

    private static void ReadPacked(ReadOnlySpan<byte> container, Packing packing, RestoredValue value)
    {
        for (var elements = new PackedReader(container, packing); elements.HasMore();)
        {
            var first = elements.Next();
            switch (value.Kind)
            {
                case ValueKind.List:
                    value.Add([], first);
                    break;
                case ValueKind.SortedSet:
                    value.Add(first, ScoreOf(elements.Next()));
                    break;
                default:
                    value.Add(first, value.Kind == ValueKind.Hash ? elements.Next() : []);
                    break;
            }
        }
    }

    private static double ScoreOf(ReadOnlySpan<byte> text) =>
        text.SequenceEqual("inf"u8) ? double.PositiveInfinity
        : text.SequenceEqual("-inf"u8) ? double.NegativeInfinity
        : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var score) ? score
        : double.NaN;
}
