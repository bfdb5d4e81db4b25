using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>
/// RESTORE and RESTORE-ASKING. The leader decodes the payload; the log has
/// "RESTORE key expiry replace idle-seconds frequency kind header body", the last three from <see cref="RestoredValue"/>. For a large
/// collection, the items and fields of <see cref="TreeOrder"/> replace the body.
/// </summary>
internal sealed class RestoreCommand : ICommandFamily
{
    private const string Busy = "BUSYKEY Target key name already exists.";

    // A longer payload may expand too far to be decoded on a socket thread.
    private const int MaxInlineBytes = 4096;

    // Above what a packed map or an unindexed sorted set holds.
    private const int MaxInsertedElements = 512;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Row("restore", "2.6.0", "Creates a key from the result of DUMP.", CommandFlags.None),
        Row("restore-asking", "3.0.0", "RESTORE as MIGRATE sends it from a cluster.", CommandFlags.Asking),
    ];

    private static CommandSpec Row(string name, string since, string summary, CommandFlags flags)
    {
        var (slow, refusal) = (Variant(CommandFlags.Slow), Variant(CommandFlags.None, read: Refuse));
        return Variant(
            CommandFlags.None,
            args => args.Count < 4 ? null : args[3].Length > MaxInlineBytes ? slow : PayloadFooter.IsValid(args[3]) ? null : refusal);

        CommandSpec Variant(CommandFlags more, FindRow? find = null, ReadCommand? read = null) => new()
        {
            Name = name,
            Arity = -4,
            Flags = flags | more | CommandFlags.Write | CommandFlags.DenyOom | CommandFlags.Dangerous,
            FirstKey = 1,
            LastKey = 1,
            KeyStep = 1,
            Level = CollectionRows.Level,
            Group = flags == CommandFlags.Asking ? "server" : "generic",
            Since = since,
            Summary = summary,
            Complexity = "O(N log N)",
            ReadRow = find,
            Read = read,
            Prepare = read is null ? Prepare : null,
            Write = read is null ? Restore : null,
        };
    }

    /// <summary>Answers a call with a bad checksum. It is a read, because Redis reports an existing key first.</summary>
    private static void Refuse(ReadContext context, CommandArgs args, RespWriter reply) => reply.Error(
        RestoreOptions.Parse(args, out var options)
        ?? (!options.Replace && context.TryPeek(args[1], out _) ? Busy : options.ParseExpiry(args[2], context.NowMs, out _))
        ?? PayloadFooter.Invalid);

    private static bool Prepare(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        var expiresAtMs = 0L;
        if ((RestoreOptions.Parse(args, out var options) ?? options.ParseExpiry(args[2], context.NowMs, out expiresAtMs)) is { } error)
        {
            reply.Error(error);
            return false;
        }

        try
        {
            var value = PayloadDecoder.Decode(args[3], context.MaxValueBytes);
            var command = context.Rewrite().Add("RESTORE"u8).Add(args[1]).Add(expiresAtMs == 0 ? 0 : context.Expiry(expiresAtMs))
                .Add(options.Replace ? 1 : 0).Add(options.IdleSeconds).Add(options.Frequency)
                .Add((long)value.Kind).Add(value.Header);
            _ = value.Count > MaxInsertedElements
                ? command.Add(TreeOrder.Items(value)).Add(TreeOrder.Fields(value))
                : command.Add(value.Body);
            return true;
        }
        catch (PayloadException e)
        {
            reply.Error(e.Message);
            return false;
        }
    }

    private static void Restore(WriteContext context, CommandArgs args, RespWriter reply)
    {
        var key = args[1];
        var (expiresAtMs, replace, kind) = (Number(args[2]), Number(args[3]) != 0, (ValueKind)Number(args[6]));
        if (context.Has(key) && !replace)
        {
            reply.Error(Busy);
            return;
        }

        if (expiresAtMs != 0 && expiresAtMs <= context.NowMs)
        {
            _ = context.Table.Remove(key);
            reply.Ok();
            return;
        }

        if (kind == ValueKind.String)
        {
            context.Table.Set(key, kind, args[8], expiresAtMs);
        }
        else
        {
            using var collection = context.Create(key, kind, expiresAtMs);
            collection.Header = args[7];
            Fill(collection, args);
            collection.Save();
        }

        context.Table.Usage?.Restore(key, idleSeconds: Number(args[4]), frequency: Number(args[5]));
        reply.Ok();
    }

    private static void Fill(Collection collection, CommandArgs args)
    {
        if (args.Count == 9)
        {
            RestoredValue.Fill(collection, args[8]);
            return;
        }

        TreeLoader.Fill(collection.Items, args[8]);
        collection.Fields.Load([], isPacked: args[9].IsEmpty);
        TreeLoader.Fill(collection.Fields.Tree, args[9]);
    }

    private static long Number(ReadOnlySpan<byte> text) => RespNumber.TryParseInteger(text, out var number) ? number : 0;
}
