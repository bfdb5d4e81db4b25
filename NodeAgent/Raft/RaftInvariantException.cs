namespace ShardConsole.NodeAgent.Raft;

/// <summary>The log or a message contradicts what Raft guarantees (damage, or a replica that forgot what it acknowledged). The group must stop here and keep the evidence.</summary>
internal sealed class RaftInvariantException(string message) : Exception(message)
{
    /// <summary>The replica that has committed entries which another one has lost; 0 for any other cause.</summary>
    public ulong HeldBy { get; init; }
}
