namespace ShardConsole.NodeAgent.Raft;

/// <summary>A read-index that a quorum confirmed: serve once Index is applied.</summary>
internal readonly record struct ReadState(ulong Index, ulong Context);
