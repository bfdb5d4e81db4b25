using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>ZADD, ZINCRBY and ZREM.</summary>
internal sealed class SortedSetWriteCommands : ICommandFamily
{
    private const CommandFlags Adds = CommandFlags.DenyOom | CommandFlags.Fast;
    private const int ScoresOnStack = 16;

    private static readonly CollectionRows Rows = new("sorted-set");

    [Flags]
    private enum Options
    {
        None = 0,
        IfAbsent = 1,
        IfPresent = 2,
        IfGreater = 4,
        IfLess = 8,
        CountChanged = 16,
        Increment = 32,
    }

    private enum Change
    {
        Skipped,
        NotANumber,
        Unchanged,
        Updated,
        Added,
    }

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Write("zadd", -4, Adds, "1.2.0", "Adds members to a sorted set, or updates them.", (c, a, r) => Add(c, a, r, Options.None)),
        Rows.Write("zincrby", 4, Adds, "1.2.0", "Increments the score of a member.", (c, a, r) => Add(c, a, r, Options.Increment)),
        Rows.Write("zrem", -3, CommandFlags.Fast, "1.2.0", "Removes members from a sorted set, and the key with the last one.", Remove),
    ];

    private static void Add(WriteContext context, CommandArgs args, RespWriter reply, Options options)
    {
        var first = 2;
        for (; first < args.Count && OptionAt(args, first) is not Options.None and var option; first++)
        {
            options |= option;
        }

        var pairs = (args.Count - first) / 2;
        var scores = pairs <= ScoresOnStack ? stackalloc double[ScoresOnStack] : new double[pairs];
        if ((Check(options, args.Count - first) ?? ParseScores(args, first, scores[..pairs])) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var set = context.Open(args[1], ValueKind.SortedSet, reply);
        if (set is null)
        {
            return;
        }

        var (counted, change) = (0, Change.Skipped);
        for (var i = 0; i < pairs; i++)
        {
            change = Put(new ScoredMembers(set), args[first + (2 * i) + 1], ref scores[i], options);
            counted += change == Change.Added || (change == Change.Updated && Has(options, Options.CountChanged)) ? 1 : 0;
        }

        set.Save();
        if (!Has(options, Options.Increment))
        {
            reply.Integer(counted);
        }
        else if (change == Change.NotANumber)
        {
            reply.Error("ERR resulting score is not a number (NaN)");
        }
        else if (change == Change.Skipped)
        {
            reply.Null();
        }
        else
        {
            FloatText.Write(reply, scores[0]);
        }
    }

    /// <param name="score">An increment becomes the resulting score.</param>
    private static Change Put(ScoredMembers members, ReadOnlySpan<byte> member, ref double score, Options options)
    {
        var exists = members.TryGetScore(member, out var old);
        if (Has(options, exists ? Options.IfAbsent : Options.IfPresent))
        {
            return Change.Skipped;
        }

        if (!exists)
        {
            members.Add(member, score);
            return Change.Added;
        }

        score = Has(options, Options.Increment) ? old + score : score;
        var change = double.IsNaN(score) ? Change.NotANumber
            : (Has(options, Options.IfGreater) && score <= old) || (Has(options, Options.IfLess) && score >= old) ? Change.Skipped
            : score == old ? Change.Unchanged
            : Change.Updated;
        if (change == Change.Updated)
        {
            members.Update(member, old, score);
        }

        return change;
    }

    private static bool Has(Options options, Options wanted) => (options & wanted) == wanted;

    private static Options OptionAt(CommandArgs args, int i) =>
        args.Is(i, "NX"u8) ? Options.IfAbsent
        : args.Is(i, "XX"u8) ? Options.IfPresent
        : args.Is(i, "GT"u8) ? Options.IfGreater
        : args.Is(i, "LT"u8) ? Options.IfLess
        : args.Is(i, "CH"u8) ? Options.CountChanged
        : args.Is(i, "INCR"u8) ? Options.Increment
        : Options.None;

    private static string? Check(Options options, int words) =>
        words == 0 || words % 2 != 0 ? Errors.Syntax
        : Has(options, Options.IfAbsent | Options.IfPresent) ? "ERR XX and NX options at the same time are not compatible"
        : int.PopCount((int)(options & (Options.IfAbsent | Options.IfGreater | Options.IfLess))) > 1
            ? "ERR GT, LT, and/or NX options at the same time are not compatible"
        : Has(options, Options.Increment) && words > 2 ? "ERR INCR option supports a single increment-element pair"
        : null;

    private static string? ParseScores(CommandArgs args, int first, Span<double> scores)
    {
        for (var i = 0; i < scores.Length; i++)
        {
            if (!FloatText.TryParse(args[first + (2 * i)], out scores[i]))
            {
                return Errors.NotFloat;
            }
        }

        return null;
    }

    private static void Remove(WriteContext context, CommandArgs args, RespWriter reply)
    {
        using var set = context.Open(args[1], ValueKind.SortedSet, reply);
        if (set is null)
        {
            return;
        }

        var before = set.Count;
        for (var i = 2; i < args.Count; i++)
        {
            new ScoredMembers(set).Remove(args[i]);
        }

        set.Save();
        reply.Integer(before - set.Count);
    }
}
