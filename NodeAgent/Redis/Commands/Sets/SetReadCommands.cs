using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Sets;

/// <summary>The commands that read one set.</summary>
internal sealed class SetReadCommands : ICommandFamily
{
    private const CommandFlags Fast = CommandFlags.Fast;

    private static readonly CollectionRows Rows = new("set");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Read("scard", 2, Fast, "1.0.0", "Returns the number of members of a set.", Count),
        Rows.Read("sismember", 3, Fast, "1.0.0", "Tells whether a set has a member.", (c, a, r) => Contains(c, a, r, many: false)),
        Rows.Read("smismember", -3, Fast, "6.2.0", "Tells which members a set has.", (c, a, r) => Contains(c, a, r, many: true)),
        Rows.Read("smembers", 2, 0, "1.0.0", "Returns all members of a set.", Members),
        Rows.Read("srandmember", -2, 0, "1.0.0", "Returns random members of a set.", RandomMembers),
        Rows.Read("sscan", -3, 0, "2.8.0", "Iterates over the members of a set.", (c, a, r) => ElementScan.Run(c, a, r, ValueKind.Set)),
    ];

    private static void Count(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var set = context.Open(args[1], ValueKind.Set, reply);
        if (set is not null)
        {
            reply.Integer(set.Count);
        }
    }

    private static void Contains(ReadContext context, CommandArgs args, RespWriter reply, bool many)
    {
        using var set = context.Open(args[1], ValueKind.Set, reply);
        if (set is null || (context.WorkLeft -= (long)ReadContext.KeyWork * args.Count) < 0)
        {
            return;
        }

        if (many)
        {
            reply.Array(args.Count - 2);
        }

        for (var i = 2; i < args.Count; i++)
        {
            reply.Integer(set.Fields.Contains(args[i]) ? 1 : 0);
        }
    }

    private static void Members(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var set = context.Open(args[1], ValueKind.Set, reply);
        if (set is not null && context.TryCharge(set, set.Count))
        {
            IntegerSet.ReplyMembers(set.Fields, reply);
        }
    }

    private static void RandomMembers(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (args.Count == 2)
        {
            RandomPicks.ReplyOneField(context, args[1], ValueKind.Set, reply);
            return;
        }

        if (RandomPicks.Parse(args, [], out var count, out _) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var set = context.Open(args[1], ValueKind.Set, reply);
        if (set is null || !context.TryCharge(set, RandomPicks.CountOf(set.Count, count)))
        {
            return;
        }

        var ranks = RandomPicks.Many(set.Count, count, context.NextSeed());
        reply.Array(ranks.Length);
        foreach (var rank in ranks)
        {
            reply.Bulk(set.Fields.At(rank).Key);
        }
    }
}
