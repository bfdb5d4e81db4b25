using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Bits;

/// <summary>What is done to an integer inside a string.</summary>
internal enum BitFieldAction
{
    Get,
    Set,
    Add,
}

/// <summary>What becomes of a number that an integer has no room for.</summary>
internal enum BitFieldOverflow
{
    /// <summary>Its lowest bits are kept.</summary>
    Wrap,

    /// <summary>The nearest number there is room for.</summary>
    Saturate,

    /// <summary>Nothing is changed, and the answer is null.</summary>
    Fail,
}

/// <summary>A step of BITFIELD: one integer of a string, and what is done to it. Its highest bit comes first.</summary>
/// <param name="IsSigned">Two's complement of 1 to 64 bits; else 1 to 63 bits without a sign.</param>
/// <param name="Offset">Its first bit, counted as in <see cref="BitReadCommands"/>.</param>
/// <param name="Operand">The number set or added.</param>
internal readonly record struct BitFieldStep(BitFieldAction Action, bool IsSigned, int Bits, long Offset, long Operand, BitFieldOverflow Overflow)
{
    private const string BadType = "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.";
    private const int FirstWord = 2;

    public int FirstByte => (int)(Offset >> 3);

    public int LastByte => (int)((Offset + Bits - 1) >> 3);

    private ulong Mask => ulong.MaxValue >> (64 - Bits);

    /// <summary>Bits behind the integer in its last byte.</summary>
    private int BitsBehind => 7 - (int)((Offset + Bits - 1) & 7);

    /// <summary>Reads the arguments behind the key. Null, or the error.</summary>
    public static string? ReadAll(CommandArgs args, out List<BitFieldStep> steps)
    {
        steps = [];
        var overflow = BitFieldOverflow.Wrap;
        for (var at = FirstWord; at < args.Count;)
        {
            if (args.Is(at, "OVERFLOW"u8) && at + 1 < args.Count)
            {
                if (ReadOverflow(args, at + 1) is not { } named)
                {
                    return "ERR Invalid OVERFLOW type specified";
                }

                (overflow, at) = (named, at + 2);
                continue;
            }

            var action = args.Is(at, "GET"u8) ? BitFieldAction.Get : args.Is(at, "SET"u8) ? BitFieldAction.Set : BitFieldAction.Add;
            var words = action == BitFieldAction.Get ? 3 : 4;
            if (at + words > args.Count || (action == BitFieldAction.Add && !args.Is(at, "INCRBY"u8)))
            {
                return Errors.Syntax;
            }

            if (!TryReadType(args[at + 1], out var isSigned, out var bits))
            {
                return BadType;
            }

            if (!TryReadOffset(args[at + 2], bits, out var offset))
            {
                return BitReadCommands.BadOffset;
            }

            var operand = 0L;
            if (action != BitFieldAction.Get && !RespNumber.TryParseInteger(args[at + 3], out operand))
            {
                return Errors.NotInteger;
            }

            steps.Add(new BitFieldStep(action, isSigned, bits, offset, operand, overflow));
            at += words;
        }

        return null;
    }

    /// <summary>Whether a call has no step but GET. Says no where its arguments are wrong.</summary>
    public static bool OnlyReads(CommandArgs args)
    {
        var at = FirstWord;
        while (at < args.Count && (args.Is(at, "GET"u8) || args.Is(at, "OVERFLOW"u8)))
        {
            at += args.Is(at, "GET"u8) ? 3 : 2;
        }

        return at == args.Count || args.Count < FirstWord;
    }

    /// <summary>Does it, and answers the integer as it was, or for <see cref="BitFieldAction.Add"/> as it is then; null where it has no room and nothing was to be changed.</summary>
    /// <param name="bytes">A part of the string, or all of it; the integer lies within it.</param>
    /// <param name="start">Where in the string the part begins, bytes.</param>
    public long? Run(Span<byte> bytes, int start)
    {
        var before = Read(bytes, start);
        if (Action == BitFieldAction.Get)
        {
            return before;
        }

        // Redis takes the number that an unsigned integer is set to as one without a sign too.
        var wanted = Action == BitFieldAction.Add ? (Int128)before + Operand : IsSigned ? (Int128)Operand : unchecked((ulong)Operand);
        var (least, most) = IsSigned ? (-(Int128.One << (Bits - 1)), (Int128.One << (Bits - 1)) - 1) : (0, (Int128)Mask);
        if (wanted < least || wanted > most)
        {
            if (Overflow == BitFieldOverflow.Fail)
            {
                return null;
            }

            // As Redis: SET of a number so far below that 64 bits do not hold the way up to the greatest makes it the greatest too.
            var isLeast = wanted < least && (Action == BitFieldAction.Add || most - wanted <= long.MaxValue);
            wanted = Overflow != BitFieldOverflow.Saturate ? wanted : isLeast ? least : most;
        }

        Write(bytes, start, unchecked((ulong)wanted) & Mask);
        return Action == BitFieldAction.Add ? Read(bytes, start) : before;
    }

    /// <summary>The integer; where the part ends before it does, there are zeros.</summary>
    public long Read(ReadOnlySpan<byte> bytes, int start)
    {
        UInt128 held = 0;
        for (var at = FirstByte - start; at <= LastByte - start; at++)
        {
            held = (held << 8) | (at < bytes.Length ? bytes[at] : 0u);
        }

        var value = unchecked((ulong)(held >> BitsBehind)) & Mask;
        return IsSigned ? (long)(value << (64 - Bits)) >> (64 - Bits) : (long)value;
    }

    private void Write(Span<byte> bytes, int start, ulong value)
    {
        var (mask, put) = ((UInt128)Mask << BitsBehind, (UInt128)value << BitsBehind);
        for (var at = LastByte - start; at >= FirstByte - start; at--)
        {
            bytes[at] = unchecked((byte)((bytes[at] & ~(byte)mask) | (byte)put));
            (mask, put) = (mask >> 8, put >> 8);
        }
    }

    private static BitFieldOverflow? ReadOverflow(CommandArgs args, int at) =>
        args.Is(at, "WRAP"u8) ? BitFieldOverflow.Wrap : args.Is(at, "SAT"u8) ? BitFieldOverflow.Saturate : args.Is(at, "FAIL"u8) ? BitFieldOverflow.Fail : null;

    private static bool TryReadType(ReadOnlySpan<byte> text, out bool isSigned, out int bits)
    {
        (isSigned, bits) = (text.StartsWith("i"u8), 0);
        if ((!isSigned && !text.StartsWith("u"u8)) || !RespNumber.TryParseInteger(text[1..], out var number) || number < 1 || number > (isSigned ? 64 : 63))
        {
            return false;
        }

        bits = (int)number;
        return true;
    }

    /// <summary>Reads a bit, or behind a "#" how many integers of that size lie before it.</summary>
    private static bool TryReadOffset(ReadOnlySpan<byte> text, int bits, out long offset)
    {
        const long Bits = SegmentTable.MaxValueBytes * 8L;
        var counted = text.StartsWith("#"u8);
        if (!RespNumber.TryParseInteger(counted ? text[1..] : text, out offset) || offset is < 0 or >= Bits)
        {
            return false;
        }

        offset *= counted ? bits : 1;
        return offset < Bits;
    }
}
