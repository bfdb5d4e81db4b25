using System.Buffers;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.Coordination.Clocks;

/// <summary>A request for a peer's time, or the response. On the wire: three little-endian 64-bit numbers; append only.</summary>
/// <param name="SentMicros">The requester's monotonic clock when it sent the request. The response echoes it.</param>
/// <param name="WallMicros">The responder's system clock, Unix microseconds. 0 in a request.</param>
/// <param name="ClusterMicros">The responder's cluster time if it is verified, otherwise 0.</param>
internal readonly record struct ClockMessage(long SentMicros, long WallMicros, long ClusterMicros)
{
    public void Write(IBufferWriter<byte> to)
    {
        to.I64(SentMicros);
        to.I64(WallMicros);
        to.I64(ClusterMicros);
    }

    /// <summary>Returns null if the frame is too short.</summary>
    public static ClockMessage? Read(ReadOnlySpan<byte> frame)
    {
        var reader = new WireReader(frame);
        var message = new ClockMessage(reader.I64(), reader.I64(), reader.I64());
        return reader.Failed ? null : message;
    }
}
