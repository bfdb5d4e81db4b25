using ShardConsole.NodeAgent.Redis.Commands.Blocking;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>ZPOPMIN, ZPOPMAX and ZMPOP, and their blocking forms.</summary>
internal sealed class SortedSetPopCommands() : PopCommands(ValueKind.SortedSet, "sorted-set", "MIN", "MAX", parts: 2), ICommandFamily
{
    private static readonly CollectionRows Rows = new("sorted-set");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        .. Both("zpopmin", "lowest", fromTail: false),
        .. Both("zpopmax", "highest", fromTail: true),
        .. MultiRows("zmpop", "members from the first sorted set that exists"),
    ];

    /// <inheritdoc/>
    protected override void WriteElement(in Element element, RespWriter reply)
    {
        reply.Bulk(ScoredMembers.MemberOf(element));
        FloatText.Write(reply, ScoredMembers.ScoreOf(element));
    }

    /// <inheritdoc/>
    protected override void Remove(Collection collection, RankRange range) => new ScoredMembers(collection).Remove(range);

    private CommandSpec[] Both(string name, string end, bool fromTail) =>
    [
        Rows.Write(
            name, -2, CommandFlags.Fast, "5.0.0", $"Removes and returns the members with the {end} scores.",
            (c, a, r) => Pop(c, a, r, fromTail), PrepareCounted),
        BlockingRow(
            $"b{name}", CommandFlags.Fast, "5.0.0", $"Removes and returns the member with the {end} score, or blocks until there is one.",
            fromTail),
    ];

    private void Pop(WriteContext context, CommandArgs args, RespWriter reply, bool fromTail)
    {
        var error = ParseCount(args, out var count);
        if (error is not null || args.Count > 3)
        {
            reply.Error(args.Count > 3 ? Errors.Syntax : error!);
            return;
        }

        using var set = context.Open(args[1], ValueKind.SortedSet, reply);
        var range = RankRange.AtEnd(count, set?.Count ?? 0, fromTail);
        if (set is not null && CheckSize(set, range, reply))
        {
            var isNested = args.Count == 3 && reply.Protocol >= 3;
            reply.Array((int)range.Count * (isNested ? 1 : 2));
            Take(set, range, fromTail, isNested, reply);
        }
    }
}
