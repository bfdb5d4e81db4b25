using System.Buffers.Binary;
using System.IO.Hashing;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>The end of a DUMP payload: the RDB version (2 bytes) and a CRC-64/Jones of all that precedes it (8), little-endian.</summary>
internal static class PayloadFooter
{
    public const int Bytes = sizeof(ushort) + sizeof(ulong);

    public const string Invalid = "ERR DUMP payload version or checksum are wrong";

    private const ushort Redis70 = 10;
    private const ushort Redis74 = 12;
    private const ushort Valkey9 = 80;

    private static readonly Crc64ParameterSet Jones = Crc64ParameterSet.Create(0xAD93D23594C935A9, 0, 0, reflectValues: true);

    public static void Append(ReplyBuffer payload)
    {
        payload.U16(Redis70);
        payload.U64(Crc64.HashToUInt64(Jones, payload.Written));
    }

    /// <summary>Later versions than Redis 7.0's only add types, and an unknown type is refused by its number.</summary>
    public static bool IsValid(ReadOnlySpan<byte> payload) => payload.Length >= Bytes
        && BinaryPrimitives.ReadUInt16LittleEndian(payload[^Bytes..]) is <= Redis74 or Valkey9
        && BinaryPrimitives.ReadUInt64LittleEndian(payload[^sizeof(ulong)..]) == Crc64.HashToUInt64(Jones, payload[..^sizeof(ulong)]);
}
