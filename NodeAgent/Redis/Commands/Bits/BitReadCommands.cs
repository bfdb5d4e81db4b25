using System.Numerics;
using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Bits;

/// <summary>GETBIT, BITCOUNT, BITPOS. Bit 0 is the highest one of the first byte; behind the end of a string there are only zeros.</summary>
internal sealed class BitReadCommands : ICommandFamily
{
    public const string BadOffset = "ERR bit offset is not an integer or out of range";

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Row("getbit", 3, CommandFlags.Fast, "2.2.0", "O(1)", "Returns a bit value by offset.", GetBit),
        Row("bitcount", -2, CommandFlags.None, "2.6.0", "O(N)", "Counts the number of set bits (population counting) in a string.", CountBits),
        Row("bitpos", -3, CommandFlags.None, "2.8.7", "O(N)", "Finds the first set (1) or clear (0) bit in a string.", FindBit),
    ];

    private static CommandSpec Row(string name, int arity, CommandFlags more, string since, string complexity, string summary, ReadCommand read) => new()
    {
        Name = name, Arity = arity, Since = since, Summary = summary, Group = "bitmap", Complexity = complexity, Flags = CommandFlags.ReadOnly | more,
        FirstKey = 1, LastKey = 1, KeyStep = 1, Read = read,
    };

    private static void GetBit(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!RespNumber.TryParseInteger(args[2], out var offset) || offset < 0 || offset >> 3 >= SegmentTable.MaxValueBytes)
        {
            reply.Error(BadOffset);
        }
        else if (TryGetString(context, args, reply, missing: 0, out var value))
        {
            reply.Integer(offset >> 3 < value.Bytes.Length ? BitAt(value.Bytes, offset) : 0);
        }
    }

    private static void CountBits(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!TryGetString(context, args, reply, missing: 0, out var value))
        {
            return;
        }

        var (first, last) = (0L, (value.Bytes.Length * 8L) - 1);
        if (args.Count > 2 && !TryReadRange(args, 2, value.Bytes.Length, needsEnd: true, reply, out first, out last))
        {
            return;
        }

        context.WorkLeft -= value.Bytes.Length / 16;
        reply.Integer(first > last || context.WorkLeft < 0 ? 0 : Count(value.Bytes, first, last));
    }

    private static void FindBit(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!RespNumber.TryParseInteger(args[2], out var wanted))
        {
            reply.Error(Errors.NotInteger);
            return;
        }

        if (wanted is not (0 or 1))
        {
            reply.Error("ERR The bit argument must be 1 or 0.");
            return;
        }

        if (!TryGetString(context, args, reply, missing: -wanted, out var value))
        {
            return;
        }

        var (first, last) = (0L, (value.Bytes.Length * 8L) - 1);
        if (args.Count > 3 && !TryReadRange(args, 3, value.Bytes.Length, needsEnd: false, reply, out first, out last))
        {
            return;
        }

        context.WorkLeft -= value.Bytes.Length / 16;
        var found = first > last || context.WorkLeft < 0 ? -1 : Find(value.Bytes, (int)wanted, first, last);

        // Who names no end looks for a zero behind the string too.
        reply.Integer(found < 0 && wanted == 0 && first <= last && args.Count < 5 ? value.Bytes.Length * 8L : found);
    }

    /// <summary>False: it is answered, with <paramref name="missing"/> where there is no such key.</summary>
    private static bool TryGetString(ReadContext context, CommandArgs args, RespWriter reply, long missing, out StoredValue value)
    {
        if (!context.TryGet(args[1], out value))
        {
            reply.Integer(missing);
            return false;
        }

        if (value.Kind != ValueKind.String)
        {
            reply.Error(Errors.WrongType);
            return false;
        }

        return true;
    }

    /// <summary>Reads "start end [BYTE|BIT]" as the first and the last bit. False: an error is answered.</summary>
    private static bool TryReadRange(CommandArgs args, int at, int bytes, bool needsEnd, RespWriter reply, out long first, out long last)
    {
        var given = args.Count - at;
        var isBits = given == 3 && args.Is(at + 2, "BIT"u8);
        (first, last) = (0, -1);
        var isUnit = given < 3 || isBits || args.Is(at + 2, "BYTE"u8);

        // Of several mistakes Redis names the first that it comes to: BITPOS looks at the unit before the end.
        var error = given > 3 || (needsEnd && given < 2) ? Errors.Syntax
            : !RespNumber.TryParseInteger(args[at], out first) ? Errors.NotInteger
            : !needsEnd && !isUnit ? Errors.Syntax
            : given > 1 && !RespNumber.TryParseInteger(args[at + 1], out last) ? Errors.NotInteger
            : !isUnit ? Errors.Syntax
            : null;
        if (error is not null)
        {
            reply.Error(error);
            return false;
        }

        var total = bytes * (isBits ? 8L : 1L);
        if (needsEnd && first < 0 && last < 0 && first > last)
        {
            (first, last) = (0, -1);
            return true;
        }

        first = Math.Max(0, first < 0 ? total + first : first);
        last = Math.Min(Math.Max(0, last < 0 ? total + last : last), total - 1);
        if (first > last)
        {
            (first, last) = (0, -1);
        }
        else if (!isBits)
        {
            (first, last) = (first * 8, (last * 8) + 7);
        }

        return true;
    }

    private static int BitAt(ReadOnlySpan<byte> bytes, long bit) => (bytes[(int)(bit >> 3)] >> (7 - (int)(bit & 7))) & 1;

    private static long Count(ReadOnlySpan<byte> bytes, long first, long last)
    {
        var part = bytes[(int)(first >> 3)..((int)(last >> 3) + 1)];
        var count = -(long)BitOperations.PopCount(part[0] & ~(0xFFu >> (int)(first & 7))) - BitOperations.PopCount(part[^1] & ((1u << (7 - (int)(last & 7))) - 1));
        var words = MemoryMarshal.Cast<byte, ulong>(part);
        foreach (var word in words)
        {
            count += BitOperations.PopCount(word);
        }

        foreach (var rest in part[(words.Length * sizeof(ulong))..])
        {
            count += BitOperations.PopCount(rest);
        }

        return count;
    }

    private static long Find(ReadOnlySpan<byte> bytes, int wanted, long first, long last)
    {
        var without = (byte)(wanted == 1 ? 0x00 : 0xFF);
        for (var bit = first; bit <= last; bit++)
        {
            if ((bit & 7) == 0)
            {
                var skipped = bytes[(int)(bit >> 3)..((int)(last >> 3) + 1)].IndexOfAnyExcept(without);
                if (skipped < 0)
                {
                    return -1;
                }

                bit += skipped * 8L;
            }

            if (bit <= last && BitAt(bytes, bit) == wanted)
            {
                return bit;
            }
        }

        return -1;
    }
}
