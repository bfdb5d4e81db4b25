using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>Redis's containers for small collections.</summary>
internal enum Packing
{
    Listpack,
    Ziplist,
    Intset,
}

/// <summary>Reads the elements of a packed container in order, integers as text. It checks the structure as Redis does.</summary>
internal ref struct PackedReader
{
    private const byte End = 0xFF;

    private readonly Packing packing;
    private readonly int intsetWidth;
    private readonly bool isCounted;
    private readonly long lastEntryBytes;
    private ByteReader bytes;
    private long countLeft;
    private long? previousInteger;
    private int previousEntryBytes;

    public PackedReader(ReadOnlySpan<byte> container, Packing packing)
    {
        this.packing = packing;
        bytes = new ByteReader(container);
        var first = bytes.LittleEndian(4);
        if (packing == Packing.Intset)
        {
            PayloadException.Require(first is 2 or 4 or 8);
            (intsetWidth, countLeft, isCounted) = ((int)first, (long)bytes.LittleEndian(4), true);
            return;
        }

        // A ziplist also has the offset of its last element.
        lastEntryBytes = packing == Packing.Ziplist ? container.Length - 1 - (long)bytes.LittleEndian(4) : 0;
        countLeft = (long)bytes.LittleEndian(2);
        isCounted = countLeft != ushort.MaxValue;
        PayloadException.Require(first == (ulong)container.Length && bytes.Left > 0 && container[^1] == End);
        bytes = new ByteReader(container[^bytes.Left..^1]);
    }

    /// <summary>False after the last element, where it also checks the container's header.</summary>
    public readonly bool HasMore()
    {
        PayloadException.Require(bytes.Left > 0 || ((!isCounted || countLeft == 0) && previousEntryBytes == lastEntryBytes));
        return bytes.Left > 0;
    }

    public ReadOnlySpan<byte> Next()
    {
        countLeft--;
        return packing switch
        {
            Packing.Listpack => NextOfListpack(),
            Packing.Ziplist => NextOfZiplist(),
            _ => NextOfIntset(),
        };
    }

    public long NextInteger() => RespNumber.TryParseInteger(Next(), out var number) ? number : throw PayloadException.Malformed();

    private byte[] NextOfIntset()
    {
        var number = bytes.Signed(intsetWidth);
        PayloadException.Require(previousInteger is null || previousInteger < number);
        previousInteger = number;
        return ByteReader.Digits(number);
    }

    private ReadOnlySpan<byte> NextOfListpack()
    {
        var before = bytes.Left;
        var first = bytes.Byte();
        var element = first switch
        {
            < 0x80 => ByteReader.Digits(first),
            < 0xC0 => bytes.Take(first & 0x3FUL),
            < 0xE0 => ByteReader.Digits(((first << 8) | bytes.Byte()) << 19 >> 19),
            < 0xF0 => bytes.Take(((first & 0x0FUL) << 8) | bytes.Byte()),
            0xF0 => bytes.Take(bytes.LittleEndian(4)),
            0xF1 or 0xF2 or 0xF3 => bytes.SignedDigits(first - 0xF1 + 2),
            0xF4 => bytes.SignedDigits(8),
            _ => throw PayloadException.Malformed(),
        };

        // The back link repeats the entry's length, seven bits a byte. The high bit marks all its bytes but the first.
        var length = before - bytes.Left;
        var link = bytes.Take((ulong)ListpackWriter.BackLinkBytes(length));
        for (var i = 0; i < link.Length; i++)
        {
            PayloadException.Require(link[i] == (((length >> (7 * (link.Length - 1 - i))) & 0x7F) | (i > 0 ? 0x80 : 0)));
        }

        return element;
    }

    private ReadOnlySpan<byte> NextOfZiplist()
    {
        var before = bytes.Left;
        var backLink = bytes.Byte();
        PayloadException.Require(backLink != End && (backLink == 0xFE ? bytes.LittleEndian(4) : backLink) == (ulong)previousEntryBytes);
        var first = bytes.Byte();
        var element = first switch
        {
            < 0x40 => bytes.Take(first),
            < 0x80 => bytes.Take(((first & 0x3FUL) << 8) | bytes.Byte()),
            0x80 => bytes.Take(bytes.BigEndian(4)),
            0xFE => bytes.SignedDigits(1),
            0xC0 => bytes.SignedDigits(2),
            0xF0 => bytes.SignedDigits(3),
            0xD0 => bytes.SignedDigits(4),
            0xE0 => bytes.SignedDigits(8),
            >= 0xF1 and <= 0xFD => ByteReader.Digits(first - 0xF1),
            _ => throw PayloadException.Malformed(),
        };
        previousEntryBytes = before - bytes.Left;
        return element;
    }
}
