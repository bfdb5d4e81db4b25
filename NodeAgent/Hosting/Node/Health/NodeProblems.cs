using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Node.Health;

/// <summary>The file system of the data folder.</summary>
internal sealed record DiskSpace(long FreeBytes, long SizeBytes);

/// <summary>The rules and the wording of a node's own problems. Each returns null if there is none.</summary>
internal static class NodeProblems
{
    private const long LowFreeBytes = 1L << 30;
    private const long StalledAfterMs = 10_000;
    private const string DiskRemedy = "Check the device and the kernel log. The node recovers without a restart.";

    /// <param name="isFull">A write is waiting for space.</param>
    /// <param name="space">Null if the file system does not tell.</param>
    public static NodeProblem? OfDisk(string folder, bool isFull, DiskSpace? space) =>
        isFull ? new(
            "Disk full",
            $"The disk of {folder} is full, so this node stores no writes. Free some space; the node then recovers without a restart.",
            IsFault: true)
        : space is { FreeBytes: < LowFreeBytes } && space.FreeBytes < space.SizeBytes / 20 ? new(
            "Disk almost full", $"The disk of {folder} has {space.FreeBytes >> 20} MiB of {space.SizeBytes >> 20} MiB free.")
        : null;

    public static NodeProblem? OfDiskSpeed(string folder, DiskState state) => state switch
    {
        DiskState.Hung => new(
            "Disk not responding",
            $"A write to {folder} has not returned for over 5 s, so this node refuses writes and leaves its shards to healthy replicas. "
            + DiskRemedy,
            IsFault: true),
        DiskState.Stalled => new(
            "Disk too slow",
            $"Writes to {folder} keep taking over 0.5 s, so this node leaves its shards to healthy replicas. " + DiskRemedy)
        {
            Impact = Impact.Degraded,
        },
        _ => null,
    };

    /// <param name="silentMs">Time since the Raft loop last ticked.</param>
    public static NodeProblem? OfLoop(long silentMs) => silentMs < StalledAfterMs ? null : new(
        "Raft loop stalled", $"The Raft loop has not run for {silentMs / 1000} s. Check the machine for swapping and CPU starvation.",
        IsFault: true);
}
