using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>DUMP, in the format of Redis 7.0.</summary>
internal sealed class DumpCommand : ICommandFamily
{
    // The payload is built in one buffer.
    private const long MaxCollectionBytes = 512 << 20;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new CollectionRows("generic").Read("dump", 2, CommandFlags.None, "2.6.0", "Returns a key's value in serialized form.", Dump),
    ];

    private static void Dump(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!context.TryGet(args[1], out var value))
        {
            reply.Null();
            return;
        }

        using var collection = value.Kind == ValueKind.String ? null : context.Open(value, value.Kind);
        if (collection?.Bytes > MaxCollectionBytes)
        {
            reply.Error($"ERR value of {collection.Bytes} bytes is over DUMP's limit of 512 MiB; read it in parts");
            return;
        }

        if (collection is null ? (context.WorkLeft -= value.Bytes.Length) < 0 : !context.TryCharge(collection, collection.Count))
        {
            return;
        }

        using var payload = new ReplyBuffer();
        if (collection is null)
        {
            payload.U8((byte)RdbType.String);
            payload.RdbString(value.Bytes);
        }
        else
        {
            payload.RdbCollection(collection);
        }

        PayloadFooter.Append(payload);
        reply.Bulk(payload.Written);
    }
}
