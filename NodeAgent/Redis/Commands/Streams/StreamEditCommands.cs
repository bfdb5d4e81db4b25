using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Streams;

/// <summary>XTRIM, XDEL and XSETID. A stream without entries keeps its key and its last id.</summary>
internal sealed class StreamEditCommands : ICommandFamily
{
    private const string SmallerThan = "ERR The ID specified in XSETID is smaller than ";

    private static readonly CollectionRows Rows = new("stream");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Write("xtrim", -4, CommandFlags.None, "5.0.0", "Removes the oldest entries of a stream.", Trim),
        Rows.Write("xdel", -3, CommandFlags.Fast, "5.0.0", "Removes entries from a stream.", Delete),
        Rows.Write("xsetid", -3, CommandFlags.Fast | CommandFlags.DenyOom, "5.0.0", "Sets the last id of a stream.", SetId),
    ];

    private static void Trim(WriteContext context, CommandArgs args, RespWriter reply)
    {
        StreamTrim trim = default;
        string? error = null;
        for (var at = 2; error is null && at < args.Count;)
        {
            error = trim.TryRead(args, ref at, out var invalid) ? invalid : Errors.Syntax;
        }

        if ((error ?? trim.Problem(needsThreshold: true)) is { } refusal)
        {
            reply.Error(refusal);
            return;
        }

        using var stream = context.Open(args[1], ValueKind.Stream, reply);
        if (stream is not null)
        {
            reply.Integer(trim.Apply(stream));
            stream.Save();
        }
    }

    private static void Delete(WriteContext context, CommandArgs args, RespWriter reply)
    {
        using var stream = context.Open(args[1], ValueKind.Stream, reply);
        if (stream is null)
        {
            return;
        }

        var (header, before) = (StreamHeader.Of(stream), stream.Count);
        Span<byte> key = stackalloc byte[StreamId.Bytes];
        for (var i = 2; stream.Exists && i < args.Count; i++)
        {
            if (!StreamId.TryParse(args[i], out var id))
            {
                reply.Error(StreamId.Invalid);
                return;
            }

            if (stream.Items.Remove(id.Write(key)) && id.Value > header.MaxDeletedId.Value)
            {
                header = header with { MaxDeletedId = id };
                header.Store(stream);
            }
        }

        stream.Save();
        reply.Integer(before - stream.Count);
    }

    private static void SetId(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (ParseSetId(args, out var id, out var maxDeleted, out var added) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var stream = context.Open(args[1], ValueKind.Stream, reply);
        if (stream is null)
        {
            return;
        }

        var old = StreamHeader.Of(stream);
        if (CheckSetId(stream, id, added) is { } refusal)
        {
            reply.Error(refusal);
            return;
        }

        new StreamHeader(id, maxDeleted == default ? old.MaxDeletedId : maxDeleted, (ulong?)added ?? old.EntriesAdded).Store(stream);
        stream.Save();
        reply.Ok();
    }

    private static string? CheckSetId(Collection stream, StreamId id, long? added) =>
        !stream.Exists ? Errors.NoSuchKey
        : StreamEntries.CountThrough(stream, id) < stream.Count ? SmallerThan + "the target stream top item"
        : added < stream.Count ? "ERR The entries_added specified in XSETID is smaller than the target stream length"
        : null;

    private static string? ParseSetId(CommandArgs args, out StreamId id, out StreamId maxDeleted, out long? added)
    {
        (maxDeleted, added) = (default, null);
        var error = StreamId.TryParse(args[2], out id) ? null : StreamId.Invalid;
        for (var i = 3; error is null && i < args.Count; i += 2)
        {
            if (i + 1 < args.Count && args.Is(i, "ENTRIESADDED"u8))
            {
                added = RespNumber.TryParseInteger(args[i + 1], out var count) ? count : null;
                error = added is null ? Errors.NotInteger : added < 0 ? "ERR entries_added must be positive" : null;
            }
            else if (i + 1 < args.Count && args.Is(i, "MAXDELETEDID"u8))
            {
                error = !StreamId.TryParse(args[i + 1], out maxDeleted) ? StreamId.Invalid
                    : id.Value < maxDeleted.Value ? SmallerThan + "the provided max_deleted_entry_id"
                    : null;
            }
            else
            {
                error = Errors.Syntax;
            }
        }

        return error;
    }
}
