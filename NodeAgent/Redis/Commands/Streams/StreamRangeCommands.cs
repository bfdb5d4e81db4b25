using ShardConsole.NodeAgent.Redis.Commands.Blocking;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Streams;

/// <summary>XLEN, XRANGE and XREVRANGE.</summary>
internal sealed class StreamRangeCommands : ICommandFamily
{
    private static readonly CollectionRows Rows = new("stream");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Read("xlen", 2, CommandFlags.Fast, "5.0.0", "Returns the number of entries in a stream.", Length),
        Rows.Read(
            "xrange", -4, CommandFlags.None, "5.0.0", "Returns the entries of a stream in a range of ids.",
            (context, args, reply) => Range(context, args, reply, isReverse: false)),
        Rows.Read(
            "xrevrange", -4, CommandFlags.None, "5.0.0", "Returns the entries of a stream in a range of ids, newest first.",
            (context, args, reply) => Range(context, args, reply, isReverse: true)),
    ];

    private static void Length(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var stream = context.Open(args[1], ValueKind.Stream, reply);
        if (stream is not null)
        {
            reply.Integer(stream.Count);
        }
    }

    private static void Range(ReadContext context, CommandArgs args, RespWriter reply, bool isReverse)
    {
        var startError = ParseBound(args[isReverse ? 3 : 2], isStart: true, out var start);
        var endError = ParseBound(args[isReverse ? 2 : 3], isStart: false, out var end);
        var countError = ParseCount(args, out var limit);
        if ((startError ?? endError ?? countError) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var stream = context.Open(args[1], ValueKind.Stream, reply);
        if (stream is null)
        {
            return;
        }

        if (stream.Exists && limit <= 0)
        {
            NilReply.WriteArray(reply);
            return;
        }

        var (first, beyond) = (StreamEntries.CountBelow(stream, start), StreamEntries.CountThrough(stream, end));
        var count = Math.Max(0, Math.Min(limit, beyond - first));
        if (context.TryCharge(stream, count))
        {
            StreamEntries.Reply(isReverse ? stream.Items.Reverse(beyond - 1, count) : stream.Items.Range(first, count), reply);
        }
    }

    /// <summary>Parses "-", "+", an id, or "(" and an id, into an inclusive bound.</summary>
    private static string? ParseBound(ReadOnlySpan<byte> text, bool isStart, out StreamId id)
    {
        if (text is [(byte)'-' or (byte)'+'])
        {
            id = text[0] == '+' ? StreamId.Max : default;
            return null;
        }

        var isExclusive = text is [(byte)'(', _, ..];
        if (!StreamId.TryParse(isExclusive ? text[1..] : text, out id, isStart ? 0 : ulong.MaxValue))
        {
            return StreamId.Invalid;
        }

        if (isExclusive && id == (isStart ? StreamId.Max : default))
        {
            return $"ERR invalid {(isStart ? "start" : "end")} ID for the interval";
        }

        id = isExclusive ? new StreamId(isStart ? id.Value + 1 : id.Value - 1) : id;
        return null;
    }

    private static string? ParseCount(CommandArgs args, out long count)
    {
        count = long.MaxValue;
        for (var i = 4; i < args.Count; i += 2)
        {
            if (i + 1 == args.Count || !args.Is(i, "COUNT"u8))
            {
                return Errors.Syntax;
            }

            if (!RespNumber.TryParseInteger(args[i + 1], out count))
            {
                return Errors.NotInteger;
            }
        }

        return null;
    }
}
