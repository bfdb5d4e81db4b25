namespace ShardConsole.NodeAgent.Coordination.AntiEntropy;

/// <summary>How a request to drop an orphan ended.</summary>
internal enum DropOutcome
{
    /// <summary>No shard that this node leads has a droppable orphan of that segment.</summary>
    NoOrphan,

    Dropped,

    /// <summary>The meta group did not confirm the orphan in time. It was certainly not dropped.</summary>
    Unconfirmed,

    /// <summary>The drop was proposed, and may still be committed.</summary>
    Unknown,
}
