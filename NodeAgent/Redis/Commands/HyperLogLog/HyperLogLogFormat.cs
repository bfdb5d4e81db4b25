using System.Buffers.Binary;
using static ShardConsole.NodeAgent.Redis.Commands.HyperLogLog.HyperLogLogSketch;

namespace ShardConsole.NodeAgent.Redis.Commands.HyperLogLog;

/// <summary>
/// Redis's string format of a HyperLogLog. Persisted, and exchanged with Redis.
/// <list type="bullet">
/// <item>Header: "HYLL", the encoding (0 dense, 1 sparse), three unused bytes, and a cached count (64 bits, little-endian) whose top bit
/// marks it as stale.</item>
/// <item>Dense: six bits per register, least significant bit first.</item>
/// <item>Sparse: runs of registers. 00xxxxxx is 1..64 zeros, 01xxxxxx xxxxxxxx is 1..16384 zeros, 1vvvvvxx is 1..4 times the value
/// 1..32. Each field holds its number minus one.</item>
/// </list>
/// </summary>
internal static class HyperLogLogFormat
{
    /// <summary>The length of a dense value, and the most that <see cref="Encode"/> writes.</summary>
    public const int DenseBytes = HeaderBytes + (Registers * 6 / 8);

    private const int HeaderBytes = 16;
    private const int EncodingAt = 4;
    private const int CountAt = 8;
    private const byte Dense = 0;
    private const byte Sparse = 1;
    private const int MaxSparseValue = 32;

    // Redis's default of hll-sparse-max-bytes. It is not configurable, because all replicas must write the same bytes.
    private const int MaxSparseBytes = 3000;

    /// <summary>Checks the header. The other methods require a value that passes; the runs of a sparse one may still be damaged.</summary>
    public static bool IsValid(ReadOnlySpan<byte> value) => value.Length >= HeaderBytes && value.StartsWith("HYLL"u8)
        && (value[EncodingAt] == Sparse || (value[EncodingAt] == Dense && value.Length == DenseBytes));

    public static bool IsDense(ReadOnlySpan<byte> value) => value[EncodingAt] == Dense;

    /// <summary>The count in the header; null if it is stale.</summary>
    public static long? CachedCount(ReadOnlySpan<byte> value) =>
        BinaryPrimitives.ReadInt64LittleEndian(value[CountAt..]) is >= 0 and var count ? count : null;

    public static byte GetDense(ReadOnlySpan<byte> value, int index) => (byte)((GroupOf(value, index) >> (index % 4 * 6)) & 63);

    /// <summary>Sets one register of a dense value, and marks its cached count as stale.</summary>
    public static void SetDense(Span<byte> value, int index, byte rank)
    {
        var shift = index % 4 * 6;
        WriteGroup(value, index, (GroupOf(value, index) & ~(63 << shift)) | (rank << shift));
        MarkStale(value);
    }

    /// <summary>Raises each register to the value's. Returns false if the runs of a sparse value do not cover the registers.</summary>
    public static bool TryMergeInto(ReadOnlySpan<byte> value, Span<byte> registers)
    {
        if (!IsDense(value))
        {
            return TryMergeRuns(value[HeaderBytes..], registers);
        }

        for (var first = 0; first < Registers; first += 4)
        {
            var group = GroupOf(value, first);
            for (var i = first; i < first + 4; i++, group >>= 6)
            {
                registers[i] = Math.Max(registers[i], (byte)(group & 63));
            }
        }

        return true;
    }

    /// <summary>Writes the registers with a stale count: sparse if that is allowed and they fit, else dense. Returns the length.</summary>
    public static int Encode(ReadOnlySpan<byte> registers, bool dense, Span<byte> value)
    {
        value[..HeaderBytes].Clear();
        "HYLL"u8.CopyTo(value);
        MarkStale(value);
        if (!dense && TryEncodeRuns(registers, value, out var length))
        {
            value[EncodingAt] = Sparse;
            return length;
        }

        for (var i = 0; i < Registers; i += 4)
        {
            WriteGroup(value, i, registers[i] | (registers[i + 1] << 6) | (registers[i + 2] << 12) | (registers[i + 3] << 18));
        }

        return DenseBytes;
    }

    private static bool TryMergeRuns(ReadOnlySpan<byte> runs, Span<byte> registers)
    {
        var index = 0;
        for (var at = 0; at < runs.Length; at++)
        {
            var (code, rank) = (runs[at], (byte)0);
            var length = (code & 63) + 1;
            if (code >= 0x80)
            {
                (rank, length) = ((byte)(((code >> 2) & 31) + 1), (code & 3) + 1);
            }
            else if (code >= 0x40)
            {
                if (++at == runs.Length)
                {
                    return false;
                }

                length = (((code & 63) << 8) | runs[at]) + 1;
            }

            if (length > Registers - index)
            {
                return false;
            }

            for (var i = index; rank > 0 && i < index + length; i++)
            {
                registers[i] = Math.Max(registers[i], rank);
            }

            index += length;
        }

        return index == Registers;
    }

    private static bool TryEncodeRuns(ReadOnlySpan<byte> registers, Span<byte> value, out int length)
    {
        length = HeaderBytes;
        while (!registers.IsEmpty)
        {
            var rank = registers[0];
            var run = registers.IndexOfAnyExcept(rank) is >= 0 and var end ? end : registers.Length;
            if (rank > 0)
            {
                run = Math.Min(run, 4);
                value[length++] = (byte)(0x80 | ((rank - 1) << 2) | (run - 1));
            }
            else if (run > 64)
            {
                value[length++] = (byte)(0x40 | ((run - 1) >> 8));
                value[length++] = (byte)(run - 1);
            }
            else
            {
                value[length++] = (byte)(run - 1);
            }

            if (rank > MaxSparseValue || length > MaxSparseBytes)
            {
                return false;
            }

            registers = registers[run..];
        }

        return true;
    }

    private static void MarkStale(Span<byte> value) => value[HeaderBytes - 1] |= 0x80;

    /// <summary>The three bytes that hold a register and its three neighbours.</summary>
    private static int GroupOf(ReadOnlySpan<byte> value, int index)
    {
        var group = value.Slice(HeaderBytes + (index / 4 * 3), 3);
        return group[0] | (group[1] << 8) | (group[2] << 16);
    }

    private static void WriteGroup(Span<byte> value, int index, int bits)
    {
        var group = value.Slice(HeaderBytes + (index / 4 * 3), 3);
        (group[0], group[1], group[2]) = ((byte)bits, (byte)(bits >> 8), (byte)(bits >> 16));
    }
}
