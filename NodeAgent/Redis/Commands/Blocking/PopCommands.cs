using System.Runtime.InteropServices;
using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Blocking;

/// <summary>
/// The pops that lists and sorted sets share. In the log, in a transaction and in a script, a blocking pop does not wait: it replies nil.
/// </summary>
/// <param name="head">The word for the end with the lowest ranks: LEFT or MIN.</param>
/// <param name="tail">The word for the other end.</param>
/// <param name="parts">How many replies make one element.</param>
internal abstract class PopCommands(ValueKind kind, string group, string head, string tail, int parts)
{
    // The framing and the score of one element in a reply, at most.
    private const int FrameBytes = 64;

    /// <summary>Writes an element's parts, without an enclosing array.</summary>
    protected abstract void WriteElement(in Element element, RespWriter reply);

    protected abstract void Remove(Collection collection, RankRange range);

    /// <summary>Reads the count of "key [count]". Returns the error, or null.</summary>
    protected static string? ParseCount(CommandArgs args, out long count)
    {
        count = 1;
        return args.Count > 2 && !(RespNumber.TryParseInteger(args[2], out count) && count >= 0)
            ? "ERR value is out of range, must be positive"
            : null;
    }

    /// <summary>A pop of one element may be pipelined: its reply takes no more memory than it frees.</summary>
    protected static bool PrepareCounted(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        context.RepliesLarge = args.Count > 2;
        return true;
    }

    /// <summary>False if the elements are too large for one reply: the error was replied.</summary>
    protected static bool CheckSize(Collection collection, RankRange range, RespWriter reply)
    {
        if (collection.Bytes + (FrameBytes * range.Count) <= CollectionRows.MaxPoppedBytes)
        {
            return true;
        }

        var bytes = 0L;
        for (var elements = range.In(collection); bytes <= CollectionRows.MaxPoppedBytes && elements.MoveNext();)
        {
            bytes += FrameBytes + elements.Current.Key.Length + elements.Current.Value.Length;
        }

        if (bytes > CollectionRows.MaxPoppedBytes)
        {
            reply.Error(CollectionRows.PopTooLarge);
        }

        return bytes <= CollectionRows.MaxPoppedBytes;
    }

    /// <summary>Writes the elements, removes them and saves. The caller has written the enclosing array.</summary>
    /// <param name="isNested">Whether an element of several parts is an array of its own.</param>
    protected void Take(Collection collection, RankRange range, bool fromTail, bool isNested, RespWriter reply)
    {
        foreach (var element in range.In(collection, fromTail))
        {
            if (isNested && parts > 1)
            {
                reply.Array(parts);
            }

            WriteElement(element, reply);
        }

        Remove(collection, range);
        collection.Save();
    }

    /// <summary>The row of "key [key ...] timeout".</summary>
    protected CommandSpec BlockingRow(string name, CommandFlags flags, string since, string summary, bool fromTail) => new()
    {
        Name = name,
        Arity = -3,
        Flags = flags | CommandFlags.Write | CommandFlags.NoScript | CommandFlags.Blocking,
        FirstKey = 1,
        LastKey = -2,
        KeyStep = 1,
        Level = CollectionRows.Level,
        Group = group,
        Since = since,
        Summary = summary,
        Complexity = "O(log N)",
        Write = (context, args, reply) => PopFirst(context, args, reply, fromTail),
        Late = (client, args, slot, gone) =>
        {
            if (BlockingTimeout.Parse(args[args.Count - 1], out var timeoutMs) is { } error)
            {
                return BlockingCall.Refuse(error);
            }

            var request = new BlockingRequest(args, 1, args.Count - 1, kind, timeoutMs) { PopFrom = key => Encode(name, key, "0") };
            return BlockingCall.RunAsync(client, request, slot, gone);
        },
    };

    /// <summary>The rows of "numkeys key [key ...] end [COUNT count]", and of its blocking form, which starts with a timeout.</summary>
    protected CommandSpec[] MultiRows(string name, string what) =>
    [
        MultiRow(name, numKeysAt: 1, $"Pops {what}.", late: null),
        MultiRow($"b{name}", numKeysAt: 2, $"Pops {what}, or blocks until there is one.", (client, args, slot, gone) =>
        {
            if (ParseMulti(args, numKeysAt: 2, out var pop) is { } error)
            {
                return BlockingCall.Refuse(error);
            }

            var request = new BlockingRequest(args, pop.FirstKey, pop.EndKey, kind, pop.TimeoutMs)
            {
                Count = pop.Count,
                PopFrom = key => Encode($"{name} 1", key, $"{(pop.FromTail ? tail : head)} COUNT {pop.Count}"),
            };
            return BlockingCall.RunAsync(client, request, slot, gone);
        }),
    ];

    /// <summary>Encodes a command whose only key stands between two runs of words.</summary>
    private static byte[] Encode(string before, byte[] key, string after)
    {
        var (bytes, slices) = (new List<byte>(), new List<ArgSlice>());
        foreach (var word in (byte[][])[.. Words(before), key, .. Words(after)])
        {
            slices.Add(new ArgSlice(bytes.Count, word.Length));
            bytes.AddRange(word);
        }

        return CommandEncoder.Encode(new CommandArgs(CollectionsMarshal.AsSpan(bytes), CollectionsMarshal.AsSpan(slices)));

        static IEnumerable<byte[]> Words(string text) => text.Split(' ').Select(word => Encoding.ASCII.GetBytes(word));
    }

    private static string? FindKeys(CommandArgs args, int numKeysAt, out int first, out int end)
    {
        first = end = numKeysAt + 1;
        if (!RespNumber.TryParseInteger(args[numKeysAt], out var keys) || keys < 1)
        {
            return "ERR numkeys should be greater than 0";
        }

        if (keys >= args.Count - first)
        {
            return Errors.Syntax;
        }

        end += (int)keys;
        return null;
    }

    private CommandSpec MultiRow(string name, int numKeysAt, string summary, LateCommand? late) => new()
    {
        Name = name,
        Arity = -(numKeysAt + 3),
        Flags = CommandFlags.Write | CommandFlags.LargeReply | (late is null ? 0 : CommandFlags.Blocking),
        MovableKeys = (CommandArgs args, out int first, out int end) => FindKeys(args, numKeysAt, out first, out end),
        Level = CollectionRows.Level,
        Group = group,
        Since = "7.0.0",
        Summary = summary,
        Complexity = "O(log N) for each element",
        Write = (context, args, reply) => PopMulti(context, args, reply, numKeysAt),
        Late = late,
    };

    private void PopFirst(WriteContext context, CommandArgs args, RespWriter reply, bool fromTail)
    {
        if (BlockingTimeout.Parse(args[args.Count - 1], out _) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var collection = OpenFirst(context, args, 1, args.Count - 1, reply, out var keyAt);
        if (collection is not null)
        {
            reply.Array(1 + parts);
            reply.Bulk(args[keyAt]);
            Take(collection, RankRange.AtEnd(1, collection.Count, fromTail), fromTail, isNested: false, reply);
        }
    }

    private void PopMulti(WriteContext context, CommandArgs args, RespWriter reply, int numKeysAt)
    {
        if (ParseMulti(args, numKeysAt, out var pop) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var collection = OpenFirst(context, args, pop.FirstKey, pop.EndKey, reply, out var keyAt);
        var range = RankRange.AtEnd(pop.Count, collection?.Count ?? 0, pop.FromTail);
        if (collection is not null && CheckSize(collection, range, reply))
        {
            reply.Array(2);
            reply.Bulk(args[keyAt]);
            reply.Array((int)range.Count);
            Take(collection, range, pop.FromTail, isNested: true, reply);
        }
    }

    /// <summary>Opens the first key that exists. Null if nil or WRONGTYPE was replied.</summary>
    private Collection? OpenFirst(WriteContext context, CommandArgs args, int first, int end, RespWriter reply, out int keyAt)
    {
        for (keyAt = first; keyAt < end; keyAt++)
        {
            if (context.Has(args[keyAt]))
            {
                return context.Open(args[keyAt], kind, reply);
            }
        }

        NilReply.WriteArray(reply);
        return null;
    }

    private string? ParseMulti(CommandArgs args, int numKeysAt, out MultiPop pop)
    {
        pop = default;
        if (FindKeys(args, numKeysAt, out var first, out var end) is { } wrongKeys)
        {
            return wrongKeys;
        }

        var (count, timeoutMs) = (1L, 0L);
        var fromTail = Ascii.EqualsIgnoreCase(args[end], tail);
        var hasCount = args.Count > end + 2 && args.Is(end + 1, "COUNT"u8);
        var error = !fromTail && !Ascii.EqualsIgnoreCase(args[end], head) ? Errors.Syntax
            : hasCount && !(RespNumber.TryParseInteger(args[end + 2], out count) && count > 0) ? "ERR count should be greater than 0"
            : args.Count != end + (hasCount ? 3 : 1) ? Errors.Syntax
            : numKeysAt > 1 ? BlockingTimeout.Parse(args[1], out timeoutMs)
            : null;
        pop = new MultiPop(first, end, fromTail, count, timeoutMs);
        return error;
    }

    private readonly record struct MultiPop(int FirstKey, int EndKey, bool FromTail, long Count, long TimeoutMs);
}
