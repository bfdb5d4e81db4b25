using System.Buffers;
using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Dump;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Dump;

/// <summary>Hand-built DUMP payloads, one character a byte.</summary>
internal static class Payloads
{
    // "a", 5 (immediate), "b", -2 (8 bits), "c", 300 (16), "d", -70000 (24), "e", 2^24 (32), "f", 2^32 (64).
    private const string Ziplist =
        "3B  3B000000 30000000 0C00  00 0161  03 F6  02 0162  03 FEFE  03 0163  03 C02C01  04 0164  03 F090EEFE  05 0165  03 D000000001 "
        + "06 0166  03 E00000000001000000  FF";

    /// <summary>Encodings that Redis 7.0 reads but no longer writes.</summary>
    public static readonly string[] Older =
    [
        Sealed($"0A {Ziplist}"), Sealed($"0D {Ziplist}"), Sealed($"0E 02 {Ziplist} {Ziplist}"),
        Sealed("0C 17  17000000 12000000 0400  00 0161  03 F6  02 0163  03 C02C01  FF"),
        Sealed("03 03  0161 03312E35  0162 FE  0163 FF"),
        Sealed($"0F 01  10 {5:X16}{1:X16}  1D 1D000000 0A00  0101 0001 0101 816602 0001  0201 0001 0001 817602 0401  FF  01 0501 00"),
    ];

    /// <summary>Adds the footer to a type and a value in hexadecimal.</summary>
    public static string Sealed(string hex) => Sealed(Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal)));

    public static string Sealed(ReadOnlySpan<byte> value)
    {
        using var payload = new ReplyBuffer();
        payload.Write(value);
        PayloadFooter.Append(payload);
        return Encoding.Latin1.GetString(payload.Written);
    }

    public static string Restore(string key, string payload) =>
        $"*4\r\n$7\r\nRESTORE\r\n${key.Length}\r\n{key}\r\n$1\r\n0\r\n${payload.Length}\r\n{payload}\r\n";
}
