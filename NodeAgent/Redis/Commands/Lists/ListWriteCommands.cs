using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Lists;

/// <summary>The pushes, LINSERT, LSET, LREM and LTRIM.</summary>
internal sealed class ListWriteCommands : ICommandFamily
{
    private static readonly CollectionRows Rows = new("list");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        .. Pushes("lpush", "Prepends", toTail: false),
        .. Pushes("rpush", "Appends", toTail: true),
        Rows.Write("linsert", 5, CommandFlags.DenyOom, "2.2.0", "Inserts an element before or after another one of a list.", Insert),
        Rows.Write("lset", 4, CommandFlags.DenyOom, "1.0.0", "Replaces the element at an index of a list.", Set),
        Rows.Write("lrem", 4, 0, "1.0.0", "Removes occurrences of an element from a list.", Remove),
        Rows.Write("ltrim", 4, 0, "1.0.0", "Removes the elements outside a range of a list.", Trim),
    ];

    private static CommandSpec[] Pushes(string name, string verb, bool toTail) =>
    [
        Rows.Write(
            name, -3, CommandFlags.DenyOom | CommandFlags.Fast, "1.0.0", $"{verb} elements to a list.",
            (c, a, r) => Push(c, a, r, toTail, creates: true)),
        Rows.Write(
            $"{name}x", -3, CommandFlags.DenyOom | CommandFlags.Fast, "2.2.0", $"{verb} elements to a list if it exists.",
            (c, a, r) => Push(c, a, r, toTail, creates: false)),
    ];

    private static void Push(WriteContext context, CommandArgs args, RespWriter reply, bool toTail, bool creates)
    {
        using var list = context.Open(args[1], ValueKind.List, reply);
        if (list is null)
        {
            return;
        }

        for (var i = 2; i < args.Count && (creates || list.Exists); i++)
        {
            list.Items.Insert(toTail ? list.Count : 0, args[i]);
        }

        list.Save();
        reply.Integer(list.Count);
    }

    private static void Insert(WriteContext context, CommandArgs args, RespWriter reply)
    {
        var isAfter = args.Is(2, "AFTER"u8);
        if (!isAfter && !args.Is(2, "BEFORE"u8))
        {
            reply.Error(Errors.Syntax);
            return;
        }

        using var list = context.Open(args[1], ValueKind.List, reply);
        if (list is null)
        {
            return;
        }

        if (ListSearch.Find(list, args[3], fromTail: false, limit: 1) is not [var pivot])
        {
            reply.Integer(list.Exists ? -1 : 0);
            return;
        }

        list.Items.Insert(isAfter ? pivot + 1 : pivot, args[4]);
        list.Save();
        reply.Integer(list.Count);
    }

    private static void Set(WriteContext context, CommandArgs args, RespWriter reply)
    {
        using var list = context.Open(args[1], ValueKind.List, reply);
        if (list is null)
        {
            return;
        }

        var isInteger = RespNumber.TryParseInteger(args[2], out var index);
        var rank = index < 0 ? index + list.Count : index;
        if (!isInteger || rank < 0 || rank >= list.Count)
        {
            reply.Error(!list.Exists ? Errors.NoSuchKey : !isInteger ? Errors.NotInteger : "ERR index out of range");
            return;
        }

        list.Items.Replace(rank, args[3]);
        list.Save();
        reply.Ok();
    }

    private static void Remove(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (!RespNumber.TryParseInteger(args[2], out var count))
        {
            reply.Error(Errors.NotInteger);
            return;
        }

        using var list = context.Open(args[1], ValueKind.List, reply);
        if (list is null)
        {
            return;
        }

        var ranks = ListSearch.Find(list, args[3], count < 0, limit: count is 0 or long.MinValue ? long.MaxValue : Math.Abs(count));

        // From the highest rank down, so that the others stay valid; neighbours go together.
        ranks.Sort();
        for (int last = ranks.Count - 1, first = last; first >= 0; first--)
        {
            if (first == 0 || ranks[first - 1] != ranks[first] - 1)
            {
                list.Items.RemoveRange(ranks[first], last - first + 1);
                last = first - 1;
            }
        }

        list.Save();
        reply.Integer(ranks.Count);
    }

    private static void Trim(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (!RespNumber.TryParseInteger(args[2], out var start) || !RespNumber.TryParseInteger(args[3], out var stop))
        {
            reply.Error(Errors.NotInteger);
            return;
        }

        using var list = context.Open(args[1], ValueKind.List, reply);
        if (list is null)
        {
            return;
        }

        var kept = RankRange.OfIndexes(start, stop, list.Count);
        list.Items.RemoveRange(kept.First + kept.Count, list.Count);
        list.Items.RemoveRange(0, kept.First);
        list.Save();
        reply.Ok();
    }
}
