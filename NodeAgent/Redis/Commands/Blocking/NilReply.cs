using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Blocking;

/// <summary>The replies that say that there was nothing to pop or read.</summary>
internal static class NilReply
{
    public static ReadOnlySpan<byte> Array(int protocol) => protocol >= 3 ? "_\r\n"u8 : "*-1\r\n"u8;

    public static void WriteArray(RespWriter reply) => reply.Raw(Array(reply.Protocol));

    /// <summary>Whether a reply is a nil of any type.</summary>
    public static bool Is(ReadOnlySpan<byte> reply) => reply is [(byte)'_', ..] or [(byte)'*' or (byte)'$', (byte)'-', ..];
}
