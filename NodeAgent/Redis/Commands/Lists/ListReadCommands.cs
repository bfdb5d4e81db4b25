using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Lists;

/// <summary>LLEN, LINDEX, LRANGE and LPOS.</summary>
internal sealed class ListReadCommands : ICommandFamily
{
    private const string ZeroRank = "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... "
        + "or use negative to start from the end of the list";

    private static readonly CollectionRows Rows = new("list");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Read("llen", 2, CommandFlags.Fast, "1.0.0", "Returns the length of a list.", Length),
        Rows.Read("lindex", 3, 0, "1.0.0", "Returns the element at an index of a list.", Index),
        Rows.Read("lrange", 4, 0, "1.0.0", "Returns a range of elements of a list.", Range),
        Rows.Read("lpos", -3, 0, "6.0.6", "Returns the indexes of an element in a list.", Position),
    ];

    private static void Length(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var list = context.Open(args[1], ValueKind.List, reply);
        if (list is not null)
        {
            reply.Integer(list.Count);
        }
    }

    private static void Index(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var list = context.Open(args[1], ValueKind.List, reply);
        if (list is null)
        {
            return;
        }

        if (!RespNumber.TryParseInteger(args[2], out var index) && list.Exists)
        {
            reply.Error(Errors.NotInteger);
            return;
        }

        var rank = index < 0 ? index + list.Count : index;
        if (rank < 0 || rank >= list.Count)
        {
            reply.Null();
        }
        else if (list.Items.At(rank).Value is var element && (context.WorkLeft -= element.Length) >= 0)
        {
            reply.Bulk(element);
        }
    }

    private static void Range(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!RespNumber.TryParseInteger(args[2], out var start) || !RespNumber.TryParseInteger(args[3], out var stop))
        {
            reply.Error(Errors.NotInteger);
            return;
        }

        using var list = context.Open(args[1], ValueKind.List, reply);
        var range = RankRange.OfIndexes(start, stop, list?.Count ?? 0);
        if (list is null || !context.TryCharge(list, range.Count))
        {
            return;
        }

        reply.Array((int)range.Count);
        foreach (var element in range.In(list))
        {
            reply.Bulk(element.Value);
        }
    }

    private static void Position(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (ParsePosition(args, out var rank, out var count, out var maxLength) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var list = context.Open(args[1], ValueKind.List, reply);
        var maxVisited = maxLength == 0 ? long.MaxValue : maxLength;
        if (list is null || !context.TryCharge(list, Math.Min(list.Count, maxVisited)))
        {
            return;
        }

        var limit = count < 0 ? 1 : count == 0 ? long.MaxValue : count;
        var found = ListSearch.Find(list, args[2], rank < 0, limit, skip: rank < 0 ? -(rank + 1) : rank - 1, maxVisited);
        if (count >= 0)
        {
            reply.Array(found.Count);
        }
        else if (found.Count == 0)
        {
            reply.Null();
        }

        foreach (var index in found)
        {
            reply.Integer(index);
        }
    }

    /// <param name="count">-1 without the COUNT option.</param>
    private static string? ParsePosition(CommandArgs args, out long rank, out long count, out long maxLength)
    {
        (rank, count, maxLength) = (1, -1, 0);
        string? error = null;
        for (var i = 3; i < args.Count && error is null; i += 2)
        {
            error = i + 1 == args.Count ? Errors.Syntax
                : args.Is(i, "RANK"u8) ? ParseRank(args[i + 1], out rank)
                : args.Is(i, "COUNT"u8) ? ParseLimit(args[i + 1], "COUNT", out count)
                : args.Is(i, "MAXLEN"u8) ? ParseLimit(args[i + 1], "MAXLEN", out maxLength)
                : Errors.Syntax;
        }

        return error;
    }

    private static string? ParseRank(ReadOnlySpan<byte> text, out long rank) =>
        !RespNumber.TryParseInteger(text, out rank) ? Errors.NotInteger : rank == 0 ? ZeroRank : null;

    private static string? ParseLimit(ReadOnlySpan<byte> text, string option, out long limit) =>
        RespNumber.TryParseInteger(text, out limit) && limit >= 0 ? null : $"ERR {option} can't be negative";
}
