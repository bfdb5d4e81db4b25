using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Collections;

/// <summary>HDEL and SREM.</summary>
internal static class FieldRemoval
{
    public static void Run(WriteContext context, CommandArgs args, RespWriter reply, ValueKind kind)
    {
        using var collection = context.Open(args[1], kind, reply);
        if (collection is null)
        {
            return;
        }

        var before = collection.Count;
        for (var i = 2; i < args.Count; i++)
        {
            collection.Fields.Remove(args[i]);
        }

        collection.Save();
        reply.Integer(before - collection.Count);
    }
}
