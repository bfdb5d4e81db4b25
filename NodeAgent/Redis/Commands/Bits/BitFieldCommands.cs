using System.Buffers;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Bits;

/// <summary>BITFIELD, BITFIELD_RO: integers of any size at any bit of a string. A BITFIELD without SET and INCRBY is a read. Nodes of an older version do not know its writes, so those wait until all members do.</summary>
internal sealed class BitFieldCommands : ICommandFamily
{
    private const int Level = 5;

    /// <summary>What a step of a read costs, as <see cref="ReadContext.WorkLeft"/> counts it.</summary>
    private const int StepWork = 64;

    private static readonly CommandSpec Reading = Row("bitfield", CommandFlags.ReadOnly, "3.2.0", "Performs arbitrary bitfield integer operations on strings.", read: Get);

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Row("bitfield", CommandFlags.Write | CommandFlags.DenyOom, "3.2.0", Reading.Summary, write: Change),
        Row("bitfield_ro", CommandFlags.ReadOnly | CommandFlags.Fast, "6.0.0", "Performs arbitrary read-only bitfield integer operations on strings.", read: Get),
    ];

    private static CommandSpec Row(string name, CommandFlags flags, string since, string summary, ReadCommand? read = null, WriteCommand? write = null) => new()
    {
        Name = name, Arity = -2, Since = since, Summary = summary, Group = "bitmap", Complexity = "O(1) for each subcommand specified", Flags = flags,
        FirstKey = 1, LastKey = 1, KeyStep = 1, Read = read, Write = write, Level = write is null ? 1 : Level, Prepare = write is null ? null : Check,
        ReadRow = write is null ? null : args => BitFieldStep.OnlyReads(args) ? Reading : null,
    };

    private static void Get(ReadContext context, CommandArgs args, RespWriter reply)
    {
        StoredValue value = default;
        var error = BitFieldStep.ReadAll(args, out var steps) ?? (steps.Exists(s => s.Action != BitFieldAction.Get) ? "ERR BITFIELD_RO only supports the GET subcommand" : null);
        if (error is null && context.TryGet(args[1], out value) && value.Kind != ValueKind.String)
        {
            error = Errors.WrongType;
        }

        if (error is not null)
        {
            reply.Error(error);
            return;
        }

        context.WorkLeft -= steps.Count * StepWork;
        reply.Array(steps.Count);
        foreach (var step in steps)
        {
            reply.Integer(step.Read(value.Bytes, 0));
        }
    }

    private static bool Check(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        var error = BitFieldStep.ReadAll(args, out var steps)
            ?? (steps.Exists(s => s.Action != BitFieldAction.Get && s.LastByte >= context.MaxValueBytes) ? BitReadCommands.BadOffset : null);
        if (error is not null)
        {
            reply.Error(error);
            return false;
        }

        context.ExtraBytes = steps.Where(s => s.Action != BitFieldAction.Get).Select(s => s.LastByte).DefaultIfEmpty().Max();
        return true;
    }

    private static void Change(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (context.TryGet(args[1], out var value) && value.Kind != ValueKind.String)
        {
            reply.Error(Errors.WrongType);
            return;
        }

        BitFieldStep.ReadAll(args, out var steps);
        reply.Array(steps.Count);
        for (var done = 0; done < steps.Count;)
        {
            done = ChangeNear(context, args[1], steps, done, reply);
        }
    }

    /// <summary>
    /// Takes as many steps as lie near each other, on a copy of that part of the string, and writes the part back. So a small string is written once, and of a large one
    /// only what is near a change.
    /// </summary>
    /// <returns>The next step.</returns>
    private static int ChangeNear(WriteContext context, ReadOnlySpan<byte> key, List<BitFieldStep> steps, int next, RespWriter reply)
    {
        var (start, end, written) = (steps[next].FirstByte, 0, 0);
        var behind = next;
        for (; behind < steps.Count; behind++)
        {
            var step = steps[behind];
            var (first, last) = (Math.Min(start, step.FirstByte), Math.Max(end, step.LastByte + 1));
            if (last - first > SegmentTable.LargeValueBytes)
            {
                break;
            }

            (start, end) = (first, last);
            written = step.Action == BitFieldAction.Get ? written : Math.Max(written, step.LastByte + 1);
        }

        context.TryGet(key, out var value);
        var rented = ArrayPool<byte>.Shared.Rent(end - start);
        var part = rented.AsSpan(0, end - start);
        var held = start < value.Bytes.Length ? value.Bytes[start..Math.Min(end, value.Bytes.Length)] : [];
        held.CopyTo(part);
        part[held.Length..].Clear();
        for (; next < behind; next++)
        {
            if (steps[next].Run(part, start) is { } answer)
            {
                reply.Integer(answer);
            }
            else
            {
                reply.Null();
            }
        }

        // Also where a step failed: Redis makes room for it all the same. What only GET looked at makes no string longer.
        if (written > start)
        {
            context.Overwrite(key, value, start, part[..(written - start)]);
        }

        ArrayPool<byte>.Shared.Return(rented);
        return behind;
    }
}
