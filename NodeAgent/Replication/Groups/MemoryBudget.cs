namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>The node's memory limit, with the memory that writes in flight may still take. Use it on the raft loop's thread.</summary>
/// <param name="maxBytes">The limit; 0: none.</param>
/// <param name="usedBytes">Returns the memory that keys and values take now.</param>
internal sealed class MemoryBudget(long maxBytes, Func<long> usedBytes)
{
    // Covers a small key's header and its place in the table.
    private const int OverheadBytes = 64;

    private long reservedBytes;

    /// <summary>The limit is exceeded: writes that may add data fail.</summary>
    public bool IsExceeded => usedBytes() > maxBytes;

    /// <summary>The limit is not exceeded yet, but may be once the writes in flight are applied.</summary>
    public bool IsUndecided => usedBytes() is var used && used <= maxBytes && used + reservedBytes > maxBytes;

    /// <summary>The bytes to reserve for a write that may add data; 0 if there is no limit. Safe on any thread.</summary>
    public long Estimate(int commandBytes, long extraBytes) => maxBytes == 0 ? 0 : OverheadBytes + (2L * commandBytes) + extraBytes;

    public void Reserve(long bytes) => reservedBytes += bytes;

    public void Release(long bytes) => reservedBytes -= bytes;
}
