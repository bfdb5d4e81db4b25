namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>The node's memory limit, with the memory that writes in flight may still take. Use it on the raft loop's thread.</summary>
/// <param name="initialMaxBytes">The limit; 0: none.</param>
/// <param name="usedBytes">Returns the memory that keys and values take now.</param>
internal sealed class MemoryBudget(long initialMaxBytes, Func<long> usedBytes)
{
    // Covers a small key's header and its place in the table.
    private const int OverheadBytes = 64;

    private long reservedBytes;
    private long maxBytes = initialMaxBytes;

    /// <summary>The limit; 0: none. Safe on any thread.</summary>
    public long MaxBytes { get => Volatile.Read(ref maxBytes); set => Volatile.Write(ref maxBytes, value); }

    public long UsedBytes => usedBytes();

    /// <summary>Eviction can make room: at the limit, writes wait for it instead of failing.</summary>
    public bool IsEvicting { get; set; }

    /// <summary>While <see cref="IsEvicting"/>, replaces the limit if it is higher.</summary>
    public long CeilingBytes { get; set; }

    /// <summary>The limit is exceeded: writes that may add data fail.</summary>
    public bool IsExceeded => !IsEvicting && MaxBytes is > 0 and var max && usedBytes() > max;

    /// <summary>The limit is not exceeded yet, but may be once the writes in flight are applied; or eviction is making room.</summary>
    public bool IsUndecided => MaxBytes is > 0 and var max && usedBytes() is var used
        && (IsEvicting ? used + reservedBytes > Math.Max(max, CeilingBytes) : used <= max && used + reservedBytes > max);

    /// <summary>Whether the limit holds even if the writes in flight and these bytes are all applied.</summary>
    public bool HasRoomFor(long bytes) =>
        MaxBytes is var max && (max == 0 || usedBytes() + reservedBytes + bytes <= (IsEvicting ? Math.Max(max, CeilingBytes) : max));

    /// <summary>The bytes to reserve for a write that may add data; 0 if there is no limit. Safe on any thread.</summary>
    public long Estimate(int commandBytes, long extraBytes) => MaxBytes == 0 ? 0 : OverheadBytes + (2L * commandBytes) + extraBytes;

    public void Reserve(long bytes) => reservedBytes += bytes;

    public void Release(long bytes) => reservedBytes -= bytes;
}
