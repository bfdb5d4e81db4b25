using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Hashes;

/// <summary>The commands that read a hash.</summary>
internal sealed class HashReadCommands : ICommandFamily
{
    private const CommandFlags Fast = CommandFlags.Fast;

    private static readonly CollectionRows Rows = new("hash");

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Rows.Read("hget", 3, Fast, "2.0.0", "Returns the value of a hash field.", (c, a, r) => Get(c, a, r, many: false)),
        Rows.Read("hmget", -3, Fast, "2.0.0", "Returns the values of hash fields.", (c, a, r) => Get(c, a, r, many: true)),
        Rows.Read("hexists", 3, Fast, "2.0.0", "Tells whether a hash has a field.", Exists),
        Rows.Read("hstrlen", 3, Fast, "3.2.0", "Returns the length of a hash field's value.", ValueLength),
        Rows.Read("hlen", 2, Fast, "2.0.0", "Returns the number of fields in a hash.", Length),
        Rows.Read("hkeys", 2, 0, "2.0.0", "Returns all fields of a hash.", (c, a, r) => All(c, a, r, fields: true, values: false)),
        Rows.Read("hvals", 2, 0, "2.0.0", "Returns all values of a hash.", (c, a, r) => All(c, a, r, fields: false, values: true)),
        Rows.Read("hgetall", 2, 0, "2.0.0", "Returns a hash's fields and values.", (c, a, r) => All(c, a, r, fields: true, values: true)),
        Rows.Read("hrandfield", -2, 0, "6.2.0", "Returns random fields of a hash.", RandomFields),
        Rows.Read("hscan", -3, 0, "2.8.0", "Iterates over the fields and values of a hash.", Scan),
    ];

    private static void Get(ReadContext context, CommandArgs args, RespWriter reply, bool many)
    {
        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is null)
        {
            return;
        }

        if (many)
        {
            reply.Array(args.Count - 2);
        }

        for (var i = 2; i < args.Count; i++)
        {
            var found = hash.Fields.TryGet(args[i], out var value);
            if ((context.WorkLeft -= ReadContext.KeyWork + value.Length) < 0)
            {
                return;
            }

            if (found)
            {
                reply.Bulk(value);
            }
            else
            {
                reply.Null();
            }
        }
    }

    private static void Exists(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is not null)
        {
            reply.Integer(hash.Fields.Contains(args[2]) ? 1 : 0);
        }
    }

    private static void ValueLength(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is not null)
        {
            reply.Integer(hash.Fields.TryGet(args[2], out var value) ? value.Length : 0);
        }
    }

    private static void Length(ReadContext context, CommandArgs args, RespWriter reply)
    {
        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is not null)
        {
            reply.Integer(hash.Count);
        }
    }

    private static void All(ReadContext context, CommandArgs args, RespWriter reply, bool fields, bool values)
    {
        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is null || !context.TryCharge(hash, hash.Count))
        {
            return;
        }

        if (fields && values)
        {
            reply.Map((int)hash.Count);
        }
        else
        {
            reply.Array((int)hash.Count);
        }

        foreach (var field in hash.Fields.All())
        {
            reply.Bulk(fields ? field.Key : field.Value);
            if (fields && values)
            {
                reply.Bulk(field.Value);
            }
        }
    }

    private static void RandomFields(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (args.Count == 2)
        {
            RandomPicks.ReplyOneField(context, args[1], ValueKind.Hash, reply);
            return;
        }

        if (RandomPicks.Parse(args, "WITHVALUES"u8, out var count, out var withValues) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var hash = context.Open(args[1], ValueKind.Hash, reply);
        if (hash is null || !context.TryCharge(hash, RandomPicks.CountOf(hash.Count, count)))
        {
            return;
        }

        var ranks = RandomPicks.Many(hash.Count, count, context.NextSeed());
        reply.Array(withValues && reply.Protocol < 3 ? 2 * ranks.Length : ranks.Length);
        foreach (var rank in ranks)
        {
            if (withValues && reply.Protocol >= 3)
            {
                reply.Array(2);
            }

            var field = hash.Fields.At(rank);
            reply.Bulk(field.Key);
            if (withValues)
            {
                reply.Bulk(field.Value);
            }
        }
    }

    private static void Scan(ReadContext context, CommandArgs args, RespWriter reply) =>
        ElementScan.Run(context, args, reply, ValueKind.Hash, static (_, in field, to) => to.Bulk(field.Value));
}
