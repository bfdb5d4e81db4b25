using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Collections;

/// <summary>What <see cref="ReadContext"/> and <see cref="WriteContext"/> share, so that a read and its STORE variant share code.</summary>
internal interface IKeyContext
{
    /// <summary>False if the key is absent or expired.</summary>
    bool TryGet(ReadOnlySpan<byte> key, out StoredValue value);

    /// <summary>Opens a collection; an absent key is an empty one. Null if the key has another type: WRONGTYPE was replied.</summary>
    Collection? Open(ReadOnlySpan<byte> key, ValueKind kind, RespWriter reply);

    /// <summary>
    /// Accounts for a visit of some elements. If false, the command must return: its reply is discarded, and it runs again on a
    /// worker. Always true in a write.
    /// </summary>
    bool TryCharge(Collection collection, long elements);
}
