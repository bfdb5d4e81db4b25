using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>What all shard replicas of the node share.</summary>
/// <param name="MaxMemoryBytes">Memory of keys and values beyond which writes that may add data are refused; 0: no limit.</param>
internal sealed record ShardServices(
    RaftLoopOptions Options, ClusterKnowledge Knowledge, NodeStore Store, StoreWriter Writer, ILoadRecorder Load, ICommandExecutor Executor, TimeProvider Time, long MaxMemoryBytes)
{
    /// <summary>Says how far <see cref="Time"/> can be trusted. Null: without limit.</summary>
    public ClusterClock? Clock { get; init; }

    /// <summary>Keys that this node has expired as a leader. Written on the raft loop's thread.</summary>
    public long ExpiredKeys { get; set; }

    /// <summary>Set by the <see cref="DiskGuard"/>.</summary>
    public DiskState Disk { get; set; }

    public PeerDisks PeerDisks { get; } = new();

    public bool RefusesWrites => Writer.IsDiskFull || Disk == DiskState.Hung;

    /// <summary>Enforces <see cref="MaxMemoryBytes"/>. A limit too small for any key refuses the first write too, as in Redis.</summary>
    public MemoryBudget Memory { get; init; } = new(MaxMemoryBytes, static () => Math.Max(64, NativeArena.Shared.BytesInUse));
}
