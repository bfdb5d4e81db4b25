using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Blocking;

/// <summary>
/// What a blocking command waits for. It either pops (<see cref="PopFrom"/>) or reads (<see cref="Read"/>); in both, a nil reply means
/// that the client keeps waiting.
/// </summary>
internal sealed class BlockingRequest
{
    /// <param name="firstKey">The index of the first key to wait for.</param>
    /// <param name="endKey">The index after the last one.</param>
    /// <param name="timeoutMs">0 waits without limit.</param>
    public BlockingRequest(CommandArgs args, int firstKey, int endKey, ValueKind kind, long timeoutMs)
    {
        (Command, Kind, TimeoutMs) = (CommandEncoder.Encode(args), kind, timeoutMs);
        Keys = new byte[endKey - firstKey][];
        for (var i = 0; i < Keys.Length; i++)
        {
            Keys[i] = args[firstKey + i].ToArray();
        }
    }

    /// <summary>The call as the client sent it, encoded for the log.</summary>
    public byte[] Command { get; }

    public byte[][] Keys { get; }

    /// <summary>Only a value of this kind ends the wait.</summary>
    public ValueKind Kind { get; }

    public long TimeoutMs { get; }

    /// <summary>Encodes the write that pops from one of the keys.</summary>
    public Func<byte[], byte[]>? PopFrom { get; init; }

    /// <summary>The most elements that the pop takes.</summary>
    public long Count { get; init; } = 1;

    /// <summary>Whether the memory limit applies to the pop.</summary>
    public bool MayAddData { get; init; }

    /// <summary>Runs under the segment's lock on a worker: first at once, then after each write to one of the keys.</summary>
    public ReadCommand? Read { get; init; }
}
