namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>Reads the lengths and strings of the RDB format.</summary>
/// <param name="budget">Charged for every decompressed byte.</param>
internal ref struct RdbReader(ReadOnlySpan<byte> bytes, RestoreBudget budget)
{
    // An LZF back reference of 3 bytes yields at most 264.
    private const int MaxLzfRatio = 88;

    public ByteReader Bytes = new(bytes);

    public ulong Length() => Length(Bytes.Byte());

    public ReadOnlySpan<byte> String() => Bytes.Byte() switch
    {
        0xC0 => Bytes.SignedDigits(1),
        0xC1 => Bytes.SignedDigits(2),
        0xC2 => Bytes.SignedDigits(4),
        0xC3 => Compressed(),
        var first => Bytes.Take(Length(first)),
    };

    private static void Decompress(ByteReader input, Span<byte> output)
    {
        var at = 0;
        while (input.Left > 0)
        {
            int control = input.Byte();
            if (control < 32)
            {
                PayloadException.Require(input.Take((ulong)control + 1).TryCopyTo(output[at..]));
                at += control + 1;
                continue;
            }

            var length = 2 + (control >> 5) + (control >> 5 == 7 ? input.Byte() : 0);
            var distance = 1 + ((control & 31) << 8) + input.Byte();
            PayloadException.Require(distance <= at && length <= output.Length - at);

            // Bytewise, because a reference may overlap its own output.
            for (var end = at + length; at < end; at++)
            {
                output[at] = output[at - distance];
            }
        }

        PayloadException.Require(at == output.Length);
    }

    private ulong Length(byte first) => first switch
    {
        < 0x40 => first,
        < 0x80 => ((first & 0x3FUL) << 8) | Bytes.Byte(),
        0x80 => Bytes.BigEndian(4),
        0x81 => Bytes.BigEndian(8),
        _ => throw PayloadException.Malformed(),
    };

    private byte[] Compressed()
    {
        var (inputLength, outputLength) = (Length(), Length());
        var input = Bytes.Take(inputLength);
        PayloadException.Require(outputLength <= inputLength * MaxLzfRatio);
        budget.Decompress((long)outputLength);
        var output = new byte[outputLength];
        Decompress(new ByteReader(input), output);
        return output;
    }
}
