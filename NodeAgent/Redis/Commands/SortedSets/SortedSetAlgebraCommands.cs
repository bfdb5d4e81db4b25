using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Commands.Sets;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>ZUNION, ZINTER and ZDIFF, their STORE variants, and ZINTERCARD.</summary>
internal sealed class SortedSetAlgebraCommands : ICommandFamily
{
    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        .. Both("zunion", SetOperation.Union, "2.0.0", "the union of sorted sets"),
        .. Both("zinter", SetOperation.Intersection, "2.0.0", "the intersection of sorted sets"),
        .. Both("zdiff", SetOperation.Difference, "6.2.0", "the members of a sorted set that are in none of the others"),
        ReadRow("zintercard", "7.0.0", "Returns the size of the intersection of sorted sets.", Count),
    ];

    private static CommandSpec[] Both(string name, SetOperation operation, string storeSince, string result) =>
    [
        ReadRow(name, "6.2.0", $"Returns {result}.", (c, a, r) => Reply(c, a, r, operation)),
        new()
        {
            Name = $"{name}store", Arity = -4, Flags = CommandFlags.Write | CommandFlags.DenyOom, FirstKey = 1, LastKey = 1, KeyStep = 1,
            MovableKeys = (CommandArgs args, out int first, out int end) => FindKeys(args, numKeysAt: 2, out first, out end),
            Level = CollectionRows.Level, Group = "sorted-set", Since = storeSince, Summary = $"Stores {result}.",
            Complexity = "O(N log N)", Prepare = CollectionRows.ReserveForCopy, Write = (c, a, r) => Store(c, a, r, operation),
        },
    ];

    private static CommandSpec ReadRow(string name, string since, string summary, ReadCommand read) => new()
    {
        Name = name,
        Arity = -3,
        Flags = CommandFlags.ReadOnly,
        MovableKeys = (CommandArgs args, out int first, out int end) => FindKeys(args, numKeysAt: 1, out first, out end),
        Group = "sorted-set",
        Since = since,
        Summary = summary,
        Complexity = "O(N log N)",
        Read = read,
    };

    private static string? FindKeys(CommandArgs args, int numKeysAt, out int first, out int end)
    {
        first = numKeysAt + 1;
        var error = !RespNumber.TryParseInteger(args[numKeysAt], out var keys) ? Errors.NotInteger
            : keys < 1 ? $"ERR at least 1 input key is needed for '{Encoding.ASCII.GetString(args[0]).ToLowerInvariant()}' command"
            : keys > args.Count - first ? Errors.Syntax
            : null;
        end = first + (error is null ? (int)keys : 0);
        return error;
    }

    /// <summary>Null if the command must return.</summary>
    private static SortedSetAlgebra? Compute<TContext>(
        TContext context, CommandArgs args, RespWriter reply, SetOperation operation, AlgebraResult result)
        where TContext : IKeyContext, allows ref struct
    {
        if (FindKeys(args, result == AlgebraResult.Stored ? 2 : 1, out var first, out var end) is { } error)
        {
            reply.Error(error);
            return null;
        }

        var algebra = new SortedSetAlgebra(operation, result);
        return algebra.TryCompute(context, args, first, end, reply) ? algebra : null;
    }

    private static void Reply(ReadContext context, CommandArgs args, RespWriter reply, SetOperation operation)
    {
        if (Compute(context, args, reply, operation, AlgebraResult.Members) is { } algebra)
        {
            MemberReply.Begin(reply, algebra.Members.Count, algebra.Options.WithScores);
            foreach (var (member, score) in algebra.Members)
            {
                MemberReply.Add(reply, member, score, algebra.Options.WithScores);
            }
        }
    }

    private static void Count(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (Compute(context, args, reply, SetOperation.Intersection, AlgebraResult.Count) is { } algebra)
        {
            reply.Integer(Math.Min(algebra.Members.Count, algebra.Options.Limit));
        }
    }

    private static void Store(WriteContext context, CommandArgs args, RespWriter reply, SetOperation operation)
    {
        if (Compute(context, args, reply, operation, AlgebraResult.Stored) is { } algebra)
        {
            using var target = context.Create(args[1], ValueKind.SortedSet);
            foreach (var (member, score) in algebra.Members)
            {
                new ScoredMembers(target).Add(member, score);
            }

            target.Save();
            reply.Integer(target.Count);
        }
    }
}
