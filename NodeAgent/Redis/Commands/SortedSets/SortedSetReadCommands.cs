using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>The commands that read single members of a sorted set, ZCARD and ZSCAN.</summary>
internal sealed class SortedSetReadCommands : ICommandFamily
{
    private const CommandFlags Fast = CommandFlags.Fast;

    private static readonly CollectionRows Rows = new("sorted-set");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Read("zcard", 2, Fast, "1.2.0", "Returns the number of members of a sorted set.", Count),
        Rows.Read("zscore", 3, Fast, "1.2.0", "Returns the score of a member.", (c, a, r) => Scores(c, a, r, many: false)),
        Rows.Read("zmscore", -3, Fast, "6.2.0", "Returns the scores of members.", (c, a, r) => Scores(c, a, r, many: true)),
        Rows.Read("zrank", 3, Fast, "2.0.0", "Returns a member's rank by ascending score.", (c, a, r) => Rank(c, a, r, false)),
        Rows.Read("zrevrank", 3, Fast, "2.0.0", "Returns a member's rank by descending score.", (c, a, r) => Rank(c, a, r, true)),
        Rows.Read("zrandmember", -2, 0, "6.2.0", "Returns random members of a sorted set.", RandomMembers),
        Rows.Read("zscan", -3, 0, "2.8.0", "Iterates over the members of a sorted set.", Scan),
    ];

    private static void Count(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var set = context.Open(args[1], ValueKind.SortedSet, reply);
        if (set is not null)
        {
            reply.Integer(set.Count);
        }
    }

    private static void Scores(ReadContext context, CommandArgs args, RespWriter reply, bool many)
    {
        using var set = context.Open(args[1], ValueKind.SortedSet, reply);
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
            if (new ScoredMembers(set).TryGetScore(args[i], out var score))
            {
                FloatText.Write(reply, score);
            }
            else
            {
                reply.Null();
            }
        }
    }

    private static void Rank(ReadContext context, CommandArgs args, RespWriter reply, bool isReversed)
    {
        using var set = context.Open(args[1], ValueKind.SortedSet, reply);
        if (set is not null && new ScoredMembers(set).RankOf(args[2]) is >= 0 and var rank)
        {
            reply.Integer(isReversed ? set.Count - 1 - rank : rank);
        }
        else if (set is not null)
        {
            reply.Null();
        }
    }

    private static void RandomMembers(ReadContext context, CommandArgs args, RespWriter reply)
    {
        var (count, withScores) = (1L, false);
        if (args.Count > 2 && RandomPicks.Parse(args, "WITHSCORES"u8, out count, out withScores) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var set = context.Open(args[1], ValueKind.SortedSet, reply);
        if (set is null || !context.TryCharge(set, RandomPicks.CountOf(set.Count, count)))
        {
            return;
        }

        var ranks = RandomPicks.Many(set.Count, count, context.NextSeed());
        if (args.Count > 2)
        {
            MemberReply.Begin(reply, ranks.Length, withScores);
        }
        else if (!set.Exists)
        {
            reply.Null();
        }

        foreach (var rank in ranks)
        {
            MemberReply.Add(reply, set.Items.At(rank), withScores);
        }
    }

    /// <summary>A set without an index is small, and is returned whole.</summary>
    private static void Scan(ReadContext context, CommandArgs args, RespWriter reply) => ElementScan.Run(
        context, args, reply, ValueKind.SortedSet, WriteScanned, ScanStep, set => new ScoredMembers(set).IsIndexed ? 0 : ScoreKey.Bytes);

    private static ElementCursor ScanStep(Collection set, ulong cursor, long count, out ulong next)
    {
        next = 0;
        return new ScoredMembers(set).IsIndexed ? set.Fields.Scan(cursor, count, out next) : set.Items.Range(0, set.Count);
    }

    /// <summary>ZSCAN returns scores as bulk strings in RESP3 too.</summary>
    private static void WriteScanned(Collection set, in Element element, RespWriter reply) =>
        FloatText.Write(reply.With(2), ScoreKey.Read(new ScoredMembers(set).IsIndexed ? element.Value : element.Key));
}
