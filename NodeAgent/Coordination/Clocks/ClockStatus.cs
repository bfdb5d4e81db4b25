namespace ShardConsole.NodeAgent.Coordination.Clocks;

/// <summary>What a node's cluster time is based on. It only ever advances to a later value.</summary>
internal enum ClockStatus
{
    /// <summary>Nothing yet. The node's shards do not serve.</summary>
    Unknown,

    /// <summary>The node leads a shard but found no majority of clocks, so it started from the earliest clock that it could read.</summary>
    Assumed,

    /// <summary>A majority of clocks has confirmed it.</summary>
    Verified,
}
