using System.Buffers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Streams;

/// <summary>XADD. A generated id takes the log entry's time, so every replica generates the same one.</summary>
internal sealed class StreamAddCommand : ICommandFamily
{
    private const int EntryOnStack = 512;

    private enum IdForm
    {
        Generated,
        GeneratedSequence,
        Explicit,
    }

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new CollectionRows("stream").Write(
            "xadd", -5, CommandFlags.Fast | CommandFlags.DenyOom, "5.0.0", "Appends an entry to a stream.", Add,
            (_, args, reply) => TryParse(args, reply, out var _)),
    ];

    private static void Add(WriteContext context, CommandArgs args, RespWriter reply)
    {
        using var stream = TryParse(args, reply, out var call) ? context.Open(args[1], ValueKind.Stream, reply) : null;
        if (stream is null)
        {
            return;
        }

        if (!stream.Exists && call.MustExist)
        {
            reply.Null();
            return;
        }

        var header = StreamHeader.Of(stream);
        var id = NextId(call, header.LastId, (ulong)context.NowMs);
        if (id.Value <= header.LastId.Value)
        {
            reply.Error(header.LastId == StreamId.Max
                ? "ERR The stream has exhausted the last possible ID, unable to add more items"
                : "ERR The ID specified in XADD is equal or smaller than the target stream top item");
            return;
        }

        Append(stream, id, args, call.FirstField);
        (header with { LastId = id, EntriesAdded = header.EntriesAdded + 1 }).Store(stream);
        _ = call.Trim.Apply(stream);
        stream.Save();
        id.Reply(reply);
    }

    /// <summary>On overflow the result is not above <paramref name="last"/>.</summary>
    private static StreamId NextId(in Call call, StreamId last, ulong nowMs) => call.Form switch
    {
        IdForm.Generated => nowMs > last.Ms ? new StreamId(nowMs, 0) : new StreamId(last.Value + 1),
        IdForm.GeneratedSequence when call.Id.Ms == last.Ms => new StreamId(last.Ms, last.Sequence + 1),
        _ => call.Id,
    };

    private static void Append(Collection stream, StreamId id, CommandArgs args, int firstField)
    {
        var bound = WireWriter.MaxVarintBytes;
        for (var i = firstField; i < args.Count; i++)
        {
            bound += args[i].Length + (WireWriter.MaxVarintBytes / 2);
        }

        var rented = bound > EntryOnStack ? ArrayPool<byte>.Shared.Rent(bound) : null;
        var entry = rented is null ? stackalloc byte[EntryOnStack] : rented.AsSpan();
        var length = 0;
        for (var i = firstField; i < args.Count; i++)
        {
            length += WireWriter.Varint(entry[length..], (ulong)args[i].Length);
            args[i].CopyTo(entry[length..]);
            length += args[i].Length;
        }

        _ = stream.Items.Put(id.Write(stackalloc byte[StreamId.Bytes]), entry[..length]);
        if (rented is not null)
        {
            ArrayPool<byte>.Shared.Return(rented);
        }
    }

    private static bool TryParse(CommandArgs args, RespWriter reply, out Call call)
    {
        call = default;
        string? error = null;
        var at = 2;
        while (error is null && at < args.Count && call.FirstField == 0)
        {
            if (args.Is(at, "NOMKSTREAM"u8))
            {
                (call.MustExist, at) = (true, at + 1);
            }
            else if (!call.Trim.TryRead(args, ref at, out error))
            {
                error = TryParseId(args[at], ref call) ? null : StreamId.Invalid;
                call.FirstField = ++at;
            }
        }

        error ??= call.Trim.Problem(needsThreshold: false)
            ?? (at == args.Count || (args.Count - at) % 2 != 0 ? Errors.WrongArity("xadd")
            : call is { Form: IdForm.Explicit, Id: { Ms: 0, Sequence: 0 } } ? "ERR The ID specified in XADD must be greater than 0-0"
            : null);
        if (error is not null)
        {
            reply.Error(error);
        }

        return error is null;
    }

    private static bool TryParseId(ReadOnlySpan<byte> text, ref Call call)
    {
        var isPartial = text.EndsWith("-*"u8) && text.Count((byte)'-') == 1;
        call.Form = text is [(byte)'*'] ? IdForm.Generated : isPartial ? IdForm.GeneratedSequence : IdForm.Explicit;
        return call.Form == IdForm.Generated || StreamId.TryParse(isPartial ? text[..^2] : text, out call.Id);
    }

    private struct Call
    {
        public StreamTrim Trim;
        public StreamId Id;
        public IdForm Form;
        public bool MustExist;
        public int FirstField;
    }
}
