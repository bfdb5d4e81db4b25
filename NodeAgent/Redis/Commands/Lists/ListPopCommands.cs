using ShardConsole.NodeAgent.Redis.Commands.Blocking;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Lists;

/// <summary>LPOP, RPOP and LMPOP, and their blocking forms.</summary>
internal sealed class ListPopCommands() : PopCommands(ValueKind.List, "list", "LEFT", "RIGHT", parts: 1), ICommandFamily
{
    private static readonly CollectionRows Rows = new("list");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        .. Both("lpop", "first", fromTail: false),
        .. Both("rpop", "last", fromTail: true),
        .. MultiRows("lmpop", "elements from the first list that exists"),
    ];

    /// <inheritdoc/>
    protected override void WriteElement(in Element element, RespWriter reply) => reply.Bulk(element.Value);

    /// <inheritdoc/>
    protected override void Remove(Collection collection, RankRange range) => collection.Items.RemoveRange(range.First, range.Count);

    private CommandSpec[] Both(string name, string end, bool fromTail) =>
    [
        Rows.Write(
            name, -2, CommandFlags.Fast, "1.0.0", $"Removes and returns the {end} elements of a list.",
            (c, a, r) => Pop(c, a, r, name, fromTail), PrepareCounted),
        BlockingRow($"b{name}", 0, "2.0.0", $"Removes and returns the {end} element of a list, or blocks until there is one.", fromTail),
    ];

    private void Pop(WriteContext context, CommandArgs args, RespWriter reply, string name, bool fromTail)
    {
        var error = ParseCount(args, out var count);
        if (error is not null || args.Count > 3)
        {
            reply.Error(args.Count > 3 ? Errors.WrongArity(name) : error!);
            return;
        }

        using var list = context.Open(args[1], ValueKind.List, reply);
        var range = RankRange.AtEnd(count, list?.Count ?? 0, fromTail);
        if (list is null || !CheckSize(list, range, reply))
        {
            return;
        }

        if (args.Count == 3 && list.Exists)
        {
            reply.Array((int)range.Count);
        }
        else if (args.Count == 3)
        {
            NilReply.WriteArray(reply);
        }
        else if (!list.Exists)
        {
            reply.Null();
        }

        Take(list, range, fromTail, isNested: false, reply);
    }
}
