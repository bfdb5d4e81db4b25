using System.Buffers;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>Replies that are made away from a connection.</summary>
internal static class JobReplies
{
    public static byte[] Error(string error)
    {
        var bytes = new ArrayBufferWriter<byte>();
        new RespWriter(bytes, 2).Error(error);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>A client without a connection, for the node commands of scripts. Its commands are never held.</summary>
    public static ClientContext DetachedClient(ClientServices services) =>
        new(services, new ClientSession(0, "", "", services.Clock.GetUtcNow())) { HoldEnded = true, IsOffloaded = true };
}
