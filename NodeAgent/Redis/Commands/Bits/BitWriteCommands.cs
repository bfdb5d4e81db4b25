using System.Buffers;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Bits;

/// <summary>SETBIT, BITOP. Bits are counted as in <see cref="BitReadCommands"/>. Nodes of an older version do not know them, so they wait until all members do.</summary>
internal sealed class BitWriteCommands : ICommandFamily
{
    private const int Level = 4;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "setbit", Arity = 4, Since = "2.2.0", Summary = "Sets or clears the bit at offset of the string value. Creates the key if it doesn't exist.", Group = "bitmap", Complexity = "O(N)",
            Flags = CommandFlags.Write | CommandFlags.DenyOom, FirstKey = 1, LastKey = 1, KeyStep = 1, Level = Level, Write = SetBit, Prepare = CheckSetBit,
        },
        new()
        {
            Name = "bitop", Arity = -4, Since = "2.6.0", Summary = "Performs bitwise operations on multiple strings, and stores the result.", Group = "bitmap", Complexity = "O(N)",
            Flags = CommandFlags.Write | CommandFlags.DenyOom, FirstKey = 2, LastKey = -1, KeyStep = 1, Level = Level, Write = Combine, Prepare = CheckCombine,
        },
    ];

    private static bool CheckSetBit(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        var error = !RespNumber.TryParseInteger(args[2], out var offset) || offset < 0 || offset >> 3 >= context.MaxValueBytes ? BitReadCommands.BadOffset
            : !args[3].SequenceEqual("0"u8) && !args[3].SequenceEqual("1"u8) ? "ERR bit is not an integer or out of range"
            : null;
        context.ExtraBytes = offset >> 3;
        if (error is not null)
        {
            reply.Error(error);
        }

        return error is null;
    }

    private static void SetBit(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (context.TryGet(args[1], out var old) && old.Kind != ValueKind.String)
        {
            reply.Error(Errors.WrongType);
            return;
        }

        RespNumber.TryParseInteger(args[2], out var offset);
        var (at, mask) = ((int)(offset >> 3), (byte)(0x80 >> (int)(offset & 7)));
        var before = at < old.Bytes.Length ? old.Bytes[at] : (byte)0;
        context.Overwrite(args[1], old, at, [args[3][0] == '1' ? (byte)(before | mask) : (byte)(before & ~mask)]);
        reply.Integer((before & mask) != 0 ? 1 : 0);
    }

    private static bool CheckCombine(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        var error = args.Is(1, "NOT"u8) ? args.Count > 4 ? "ERR BITOP NOT must be called with a single source key." : null
            : args.Is(1, "AND"u8) || args.Is(1, "OR"u8) || args.Is(1, "XOR"u8) ? null
            : Errors.Syntax;
        context.ExtraBytes = context.MaxValueBytes;
        if (error is not null)
        {
            reply.Error(error);
        }

        return error is null;
    }

    private static void Combine(WriteContext context, CommandArgs args, RespWriter reply)
    {
        // First all of them: what has expired is removed, which moves what others hold.
        var length = 0;
        for (var i = 3; i < args.Count; i++)
        {
            if (context.TryGet(args[i], out var source) && source.Kind != ValueKind.String)
            {
                reply.Error(Errors.WrongType);
                return;
            }

            length = Math.Max(length, source.Bytes.Length);
        }

        if (length == 0)
        {
            context.Table.Remove(args[2]);
            reply.Integer(0);
            return;
        }

        var rented = ArrayPool<byte>.Shared.Rent(length);
        var result = rented.AsSpan(0, length);
        for (var i = 3; i < args.Count; i++)
        {
            context.Table.TryGet(args[i], out var source);
            Combine(args, result, source.Bytes, isFirst: i == 3);
        }

        context.Table.Set(args[2], ValueKind.String, result, 0);
        ArrayPool<byte>.Shared.Return(rented);
        reply.Integer(length);
    }

    /// <summary>Takes one more string into the result; where it is shorter it has zeros.</summary>
    private static void Combine(CommandArgs args, Span<byte> result, ReadOnlySpan<byte> source, bool isFirst)
    {
        var (isNot, isAnd, isOr) = (args.Is(1, "NOT"u8), args.Is(1, "AND"u8), args.Is(1, "OR"u8));
        for (var i = 0; i < result.Length; i++)
        {
            var b = i < source.Length ? source[i] : (byte)0;
            result[i] = isNot ? (byte)~b : isFirst ? b : (byte)(isAnd ? result[i] & b : isOr ? result[i] | b : result[i] ^ b);
        }
    }
}
