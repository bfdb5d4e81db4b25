using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Sets;

/// <summary>SUNION, SINTER and SDIFF, their STORE variants, and SINTERCARD.</summary>
internal sealed class SetAlgebraCommands : ICommandFamily
{
    private static readonly CollectionRows Rows = new("set");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        .. Both("sunion", SetOperation.Union, "the union of sets"),
        .. Both("sinter", SetOperation.Intersection, "the intersection of sets"),
        .. Both("sdiff", SetOperation.Difference, "the members of a set that are in none of the others"),
        new()
        {
            Name = "sintercard", Arity = -3, Flags = CommandFlags.ReadOnly, MovableKeys = FindKeys, Group = "set", Since = "7.0.0",
            Summary = "Returns the size of the intersection of sets.", Complexity = "O(N)", Read = CountIntersection,
        },
    ];

    private static CommandSpec[] Both(string name, SetOperation operation, string result) =>
    [
        Rows.Read(name, -2, 0, "1.0.0", $"Returns {result}.", (c, a, r) => Reply(c, a, r, operation), lastKey: -1),
        Rows.Write(
            $"{name}store", -3, CommandFlags.DenyOom, "1.0.0", $"Stores {result}.", (c, a, r) => Store(c, a, r, operation),
            CollectionRows.ReserveForCopy, lastKey: -1),
    ];

    private static void Reply(ReadContext context, CommandArgs args, RespWriter reply, SetOperation operation)
    {
        using var operands = new SetOperands(operation);
        if (operands.TryOpen(context, args, 1, args.Count, reply))
        {
            using var result = Collection.Scratch(ValueKind.Set);
            operands.Compute(result.Fields);
            IntegerSet.ReplyMembers(result.Fields, reply);
        }
    }

    private static void Store(WriteContext context, CommandArgs args, RespWriter reply, SetOperation operation)
    {
        using var operands = new SetOperands(operation);
        if (operands.TryOpen(context, args, 2, args.Count, reply))
        {
            using var result = context.Create(args[1], ValueKind.Set);
            operands.Compute(result.Fields);
            result.Save();
            reply.Integer(result.Count);
        }
    }

    private static string? FindKeys(CommandArgs args, out int first, out int end)
    {
        (first, end) = (2, 2);
        if (!RespNumber.TryParseInteger(args[1], out var keys) || keys < 1)
        {
            return "ERR numkeys should be greater than 0";
        }

        if (keys > args.Count - first)
        {
            return "ERR Number of keys can't be greater than number of args";
        }

        end += (int)keys;
        return null;
    }

    private static void CountIntersection(ReadContext context, CommandArgs args, RespWriter reply)
    {
        var error = FindKeys(args, out var first, out var end);
        var limit = 0L;
        for (var i = end; error is null && i < args.Count; i += 2)
        {
            error = i + 1 == args.Count || !args.Is(i, "LIMIT"u8) ? Errors.Syntax
                : !RespNumber.TryParseInteger(args[i + 1], out limit) || limit < 0 ? "ERR LIMIT can't be negative"
                : null;
        }

        using var operands = new SetOperands(SetOperation.Intersection);
        if (error is not null)
        {
            reply.Error(error);
        }
        else if (operands.TryOpen(context, args, first, end, reply))
        {
            reply.Integer(operands.Filter(null, limit == 0 ? long.MaxValue : limit));
        }
    }
}
