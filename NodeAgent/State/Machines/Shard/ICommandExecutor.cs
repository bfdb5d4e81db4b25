using System.Buffers;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.State.Machines.Shard;

/// <summary>Executes an encoded write command on a table, deterministically: the same on every replica.</summary>
internal interface ICommandExecutor
{
    /// <param name="command">The command as the leader encoded it.</param>
    /// <param name="table">The segment's table.</param>
    /// <param name="nowMs">The group's time at this entry, Unix milliseconds: decides expiry.</param>
    /// <param name="protocol">RESP version of the reply, 2 or 3.</param>
    /// <param name="reply">Where the reply goes; null where nobody waits for it.</param>
    void Execute(ReadOnlySpan<byte> command, SegmentTable table, long nowMs, int protocol, IBufferWriter<byte>? reply);

    /// <summary>The key that the command most likely reads or writes first, or nothing: a hint, so that it can be fetched from memory before the command is executed.</summary>
    ReadOnlySpan<byte> LikelyKey(ReadOnlySpan<byte> command) => default;
}
