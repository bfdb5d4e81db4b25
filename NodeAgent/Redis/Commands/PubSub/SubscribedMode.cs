using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.PubSub;

/// <summary>RESP2 cannot tell a reply from a message, so a client with subscriptions may send only a few commands.</summary>
internal static class SubscribedMode
{
    /// <summary>The mode lasts until the push that ends the last subscription has been written.</summary>
    public static bool IsOn(ClientSession session) => (session.Subscriptions != default || session.PushBytes > 0) && session.Protocol < 3;

    /// <summary>The error for a command that is not allowed in this mode, or null.</summary>
    public static string? Refusal(CommandSpec spec) => spec.Name switch
    {
        "subscribe" or "psubscribe" or "ssubscribe" or "unsubscribe" or "punsubscribe" or "sunsubscribe" => null,
        "ping" or "quit" or "reset" => null,
        _ => $"ERR Can't execute '{spec.Name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context",
    };

    /// <summary>Answers PING in the shape of a message.</summary>
    public static void Pong(CommandArgs args, RespWriter reply)
    {
        reply.Array(2);
        reply.Bulk("pong"u8);
        reply.Bulk(args.Count > 1 ? args[1] : []);
    }
}
