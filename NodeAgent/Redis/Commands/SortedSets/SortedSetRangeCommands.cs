using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>The commands that return, store, count or remove a range of a sorted set.</summary>
internal sealed class SortedSetRangeCommands : ICommandFamily
{
    private static readonly CollectionRows Rows = new("sorted-set");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        RangeRow("zrange", "1.2.0", "ranks, scores or names", by: null, isReversed: false),
        RangeRow("zrevrange", "1.2.0", "ranks, descending", RangeBy.Rank, isReversed: true),
        RangeRow("zrangebyscore", "1.0.5", "scores", RangeBy.Score, isReversed: false),
        RangeRow("zrevrangebyscore", "2.2.0", "scores, descending", RangeBy.Score, isReversed: true),
        RangeRow("zrangebylex", "2.8.9", "names", RangeBy.Lex, isReversed: false),
        RangeRow("zrevrangebylex", "2.8.9", "names, descending", RangeBy.Lex, isReversed: true),
        Rows.Write(
            "zrangestore", -5, CommandFlags.DenyOom, "6.2.0", "Stores a range of a sorted set.", Store, CollectionRows.ReserveForCopy,
            lastKey: 2),
        CountRow("zcount", "2.0.0", "scores", RangeBy.Score),
        CountRow("zlexcount", "2.8.9", "names", RangeBy.Lex),
        RemoveRow("zremrangebyrank", "2.0.0", "ranks", RangeBy.Rank),
        RemoveRow("zremrangebyscore", "1.2.0", "scores", RangeBy.Score),
        RemoveRow("zremrangebylex", "2.8.9", "names", RangeBy.Lex),
    ];

    private static CommandSpec RangeRow(string name, string since, string of, RangeBy? by, bool isReversed) => Rows.Read(
        name, -4, 0, since, $"Returns the members of a sorted set in a range of {of}.", (c, a, r) => Range(c, a, r, by, isReversed));

    private static CommandSpec CountRow(string name, string since, string of, RangeBy by) => Rows.Read(
        name, 4, CommandFlags.Fast, since, $"Counts the members of a sorted set in a range of {of}.", (c, a, r) => Count(c, a, r, by));

    private static CommandSpec RemoveRow(string name, string since, string of, RangeBy by) =>
        Rows.Write(name, 4, 0, since, $"Removes the members of a sorted set in a range of {of}.", (c, a, r) => Remove(c, a, r, by));

    private static bool Fails(string? error, RespWriter reply)
    {
        if (error is not null)
        {
            reply.Error(error);
        }

        return error is not null;
    }

    private static void Range(ReadContext context, CommandArgs args, RespWriter reply, RangeBy? by, bool isReversed)
    {
        var query = new RangeQuery(args, keyAt: 1, by, isReversed);
        using var set = Fails(query.Error, reply) ? null : context.Open(args[1], ValueKind.SortedSet, reply);
        var range = set is null ? default : query.Resolve(set);
        if (set is null || !context.TryCharge(set, range.Count))
        {
            return;
        }

        MemberReply.Begin(reply, range.Count, query.WithScores);
        foreach (var item in range.In(set, query.IsReversed))
        {
            MemberReply.Add(reply, item, query.WithScores);
        }
    }

    private static void Store(WriteContext context, CommandArgs args, RespWriter reply)
    {
        var query = new RangeQuery(args, keyAt: 2, by: null, isReversed: false);
        using var source = Fails(query.Error, reply) ? null : context.Open(args[2], ValueKind.SortedSet, reply);
        if (source is null)
        {
            return;
        }

        using var target = context.Create(args[1], ValueKind.SortedSet);
        foreach (var item in query.Resolve(source).In(source))
        {
            new ScoredMembers(target).Add(ScoredMembers.MemberOf(item), ScoredMembers.ScoreOf(item));
        }

        target.Save();
        reply.Integer(target.Count);
    }

    private static void Count(ReadContext context, CommandArgs args, RespWriter reply, RangeBy by)
    {
        var bounds = new RangeBounds(by, args[2], args[3]);
        using var set = Fails(bounds.Error, reply) ? null : context.Open(args[1], ValueKind.SortedSet, reply);
        if (set is not null)
        {
            reply.Integer(bounds.Resolve(set).Count);
        }
    }

    private static void Remove(WriteContext context, CommandArgs args, RespWriter reply, RangeBy by)
    {
        var bounds = new RangeBounds(by, args[2], args[3]);
        using var set = Fails(bounds.Error, reply) ? null : context.Open(args[1], ValueKind.SortedSet, reply);
        if (set is not null)
        {
            var range = bounds.Resolve(set);
            new ScoredMembers(set).Remove(range);
            set.Save();
            reply.Integer(range.Count);
        }
    }
}
