using ShardConsole.NodeAgent.Redis.Commands.Blocking;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Streams;

/// <summary>XREAD. A call with BLOCK has a row of its own.</summary>
internal sealed class StreamReadCommand : ICommandFamily
{
    // Redis returns at most this many entries to a client that has waited and gave no COUNT.
    private const int CountAfterWaiting = 1000;

    private static readonly CommandSpec Waiting = Row(CommandFlags.NoScript, late: Wait);

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Row(CommandFlags.None, find: args => Parse(args, out var options) is null && options.TimeoutMs is not null ? Waiting : null),
    ];

    private static CommandSpec Row(CommandFlags flags, LateCommand? late = null, FindRow? find = null) => new()
    {
        Name = "xread",
        Arity = -4,
        Flags = flags | CommandFlags.ReadOnly | CommandFlags.Blocking,
        MovableKeys = FindKeys,
        Group = "stream",
        Since = "5.0.0",
        Summary = "Returns the entries of streams after the given ids, and can wait for them.",
        Complexity = "O(N)",
        Read = (context, args, reply) => new Call().Read(context, args, reply),
        Late = late,
        ReadRow = find,
    };

    private static string? FindKeys(CommandArgs args, out int first, out int end)
    {
        var error = Parse(args, out var options);
        (first, end) = (options.FirstKey, options.FirstKey + options.Streams);
        return error;
    }

    private static Task<byte[]> Wait(ClientContext client, CommandArgs args, int slot, CancellationToken gone)
    {
        _ = Parse(args, out var options);
        var (first, end) = (options.FirstKey, options.FirstKey + options.Streams);
        var request = new BlockingRequest(args, first, end, ValueKind.Stream, options.TimeoutMs ?? 0) { Read = new Call().Read };
        return BlockingCall.RunAsync(client, request, slot, gone);
    }

    private static string? Parse(CommandArgs args, out Options options)
    {
        options = default;
        for (var i = 1; i < args.Count; i += 2)
        {
            var left = args.Count - i - 1;
            if (left > 0 && args.Is(i, "STREAMS"u8))
            {
                (options.FirstKey, options.Streams) = (i + 1, left / 2);
                return left % 2 == 0 ? null : "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.";
            }

            if (ParseOption(args, i, ref options) is { } error)
            {
                return error;
            }
        }

        return Errors.Syntax;
    }

    private static string? ParseOption(CommandArgs args, int i, ref Options options)
    {
        if (i + 1 < args.Count && args.Is(i, "COUNT"u8))
        {
            return RespNumber.TryParseInteger(args[i + 1], out options.Count) ? null : Errors.NotInteger;
        }

        if (i + 1 < args.Count && args.Is(i, "BLOCK"u8))
        {
            options.TimeoutMs = RespNumber.TryParseInteger(args[i + 1], out var ms) ? ms : null;
            return options.TimeoutMs is null ? "ERR timeout is not an integer or out of range" : ms < 0 ? "ERR timeout is negative" : null;
        }

        var option = i + 2 < args.Count && args.Is(i, "GROUP"u8) ? "GROUP" : args.Is(i, "NOACK"u8) ? "NOACK" : null;
        return option is null ? Errors.Syntax : $"ERR The {option} option is only supported by XREADGROUP. You called XREAD instead.";
    }

    private struct Options
    {
        public long Count;
        public long? TimeoutMs;
        public int FirstKey;
        public int Streams;
    }

    /// <summary>One call, which may read several times while it waits. "$" keeps the meaning that it had the first time.</summary>
    private sealed class Call
    {
        private StreamId[]? after;

        public void Read(ReadContext context, CommandArgs args, RespWriter reply)
        {
            _ = Parse(args, out var options);
            var limit = options.Count > 0 ? options.Count : after is null ? long.MaxValue : CountAfterWaiting;
            context.WorkLeft -= (long)options.Streams * ReadContext.KeyWork;
            after ??= context.WorkLeft < 0 ? null : ResolveIds(context, args, options, reply);
            if (after is null)
            {
                return;
            }

            var ready = new List<(int Key, long First)>();
            for (var i = 0; i < after.Length; i++)
            {
                if (context.TryPeek(args[options.FirstKey + i], out var value) && value.Kind == ValueKind.Stream)
                {
                    using var stream = context.Open(value, ValueKind.Stream);
                    var first = StreamEntries.CountThrough(stream, after[i]);
                    if (!context.TryCharge(stream, Math.Min(limit, stream.Count - first)))
                    {
                        return;
                    }

                    if (first < stream.Count)
                    {
                        ready.Add((options.FirstKey + i, first));
                    }
                }
            }

            Reply(context, args, ready, limit, reply);
        }

        private static StreamId[]? ResolveIds(ReadContext context, CommandArgs args, Options options, RespWriter reply)
        {
            var ids = new StreamId[options.Streams];
            for (var i = 0; i < ids.Length; i++)
            {
                using var stream = context.Open(args[options.FirstKey + i], ValueKind.Stream, reply);
                if (stream is null)
                {
                    return null;
                }

                var text = args[options.FirstKey + ids.Length + i];
                if (text is [(byte)'$'])
                {
                    ids[i] = StreamHeader.Of(stream).LastId;
                }
                else if (!StreamId.TryParse(text, out ids[i]))
                {
                    reply.Error(text is [(byte)'>']
                        ? "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."
                        : StreamId.Invalid);
                    return null;
                }
            }

            return ids;
        }

        private static void Reply(ReadContext context, CommandArgs args, List<(int Key, long First)> ready, long limit, RespWriter reply)
        {
            if (ready.Count == 0)
            {
                NilReply.WriteArray(reply);
            }
            else if (reply.Protocol >= 3)
            {
                reply.Map(ready.Count);
            }
            else
            {
                reply.Array(ready.Count);
            }

            foreach (var (key, first) in ready)
            {
                _ = context.TryPeek(args[key], out var value);
                using var stream = context.Open(value, ValueKind.Stream);
                if (reply.Protocol < 3)
                {
                    reply.Array(2);
                }

                reply.Bulk(args[key]);
                StreamEntries.Reply(stream.Items.Range(first, limit), reply);
            }
        }
    }
}
