using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Commands.Strings;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Hashes;

/// <summary>The commands that change a hash.</summary>
internal sealed class HashWriteCommands : ICommandFamily
{
    private const CommandFlags Adds = CommandFlags.Fast | CommandFlags.DenyOom;

    private static readonly CollectionRows Rows = new("hash");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Write("hset", -4, Adds, "2.0.0", "Sets hash fields.", (c, a, r) => Set(c, a, r, repliesOk: false), CheckPairs("hset")),
        Rows.Write("hmset", -4, Adds, "2.0.0", "Sets hash fields.", (c, a, r) => Set(c, a, r, repliesOk: true), CheckPairs("hmset")),
        Rows.Write("hsetnx", 4, Adds, "2.0.0", "Sets a hash field if it does not exist.", SetIfAbsent),
        Rows.Write("hdel", -3, CommandFlags.Fast, "2.0.0", "Deletes hash fields, and the key with the last one.", Delete),
        Rows.Write("hincrby", 4, Adds, "2.0.0", "Adds an integer to a hash field.", AddInteger),
        Rows.Write("hincrbyfloat", 4, Adds, "2.6.0", "Adds a floating-point number to a hash field.", AddFloat),
    ];

    private static PrepareWrite CheckPairs(string name) => (_, args, reply) =>
    {
        if (args.Count % 2 != 0)
        {
            reply.Error(Errors.WrongArity(name));
        }

        return args.Count % 2 == 0;
    };

    private static void Set(WriteContext context, CommandArgs args, RespWriter reply, bool repliesOk)
    {
        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is null)
        {
            return;
        }

        var added = 0;
        for (var i = 2; i + 1 < args.Count; i += 2)
        {
            added += hash.Fields.Put(args[i], args[i + 1]) ? 1 : 0;
        }

        hash.Save();
        if (repliesOk)
        {
            reply.Ok();
        }
        else
        {
            reply.Integer(added);
        }
    }

    private static void SetIfAbsent(WriteContext context, CommandArgs args, RespWriter reply)
    {
        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is not null)
        {
            var added = !hash.Fields.Contains(args[2]) && hash.Fields.Put(args[2], args[3]);
            hash.Save();
            reply.Integer(added ? 1 : 0);
        }
    }

    private static void Delete(WriteContext context, CommandArgs args, RespWriter reply) =>
        FieldRemoval.Run(context, args, reply, ValueKind.Hash);

    private static void AddInteger(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (!RespNumber.TryParseInteger(args[3], out var step))
        {
            reply.Error(Errors.NotInteger);
            return;
        }

        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is null)
        {
            return;
        }

        if (!RespNumber.TryParseInteger(hash.Fields.TryGet(args[2], out var old) ? old : "0"u8, out var value))
        {
            reply.Error("ERR hash value is not an integer");
            return;
        }

        if (step < 0 ? value < long.MinValue - step : value > long.MaxValue - step)
        {
            reply.Error("ERR increment or decrement would overflow");
            return;
        }

        Span<byte> text = stackalloc byte[RespNumber.MaxIntegerLength];
        hash.Fields.Put(args[2], text[..RespNumber.Write(value + step, text)]);
        hash.Save();
        reply.Integer(value + step);
    }

    private static void AddFloat(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (!LongFloat.TryParse(args[3], out _))
        {
            reply.Error(FloatSum.IsInfinite(args[3]) ? "ERR value is NaN or Infinity" : Errors.NotFloat);
            return;
        }

        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is null)
        {
            return;
        }

        if (FloatSum.TryAdd(hash.Fields.TryGet(args[2], out var old) ? old : "0"u8, args[3], out var sum) is { } error)
        {
            reply.Error(error == Errors.NotFloat ? "ERR hash value is not a float" : error);
            return;
        }

        hash.Fields.Put(args[2], sum);
        hash.Save();
        reply.Bulk(sum);
    }
}
