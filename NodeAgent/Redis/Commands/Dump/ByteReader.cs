using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>Reads untrusted bytes. Reading past their end throws, which ends any loop over a forged count.</summary>
internal ref struct ByteReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> rest = bytes;

    public readonly int Left => rest.Length;

    /// <summary>The decimal text for which an encoded integer stands.</summary>
    public static byte[] Digits(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    public byte Byte() => Take(1)[0];

    public ReadOnlySpan<byte> Take(ulong count)
    {
        PayloadException.Require(count <= (ulong)rest.Length);
        var taken = rest[..(int)count];
        rest = rest[(int)count..];
        return taken;
    }

    public ulong BigEndian(int width)
    {
        var number = 0UL;
        foreach (var part in Take((ulong)width))
        {
            number = (number << 8) | part;
        }

        return number;
    }

    public ulong LittleEndian(int width) => BinaryPrimitives.ReverseEndianness(BigEndian(width)) >> (64 - (8 * width));

    /// <summary>A little-endian two's complement integer.</summary>
    public long Signed(int width) => (long)(LittleEndian(width) << (64 - (8 * width))) >> (64 - (8 * width));

    public byte[] SignedDigits(int width) => Digits(Signed(width));
}
