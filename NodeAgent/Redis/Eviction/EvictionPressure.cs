namespace ShardConsole.NodeAgent.Redis.Eviction;

/// <summary>Decides from a node's memory use how much to evict, and whether writes should wait for that. Pure.</summary>
internal sealed class EvictionPressure
{
    /// <summary>Writes are refused after this long above the limit without any memory freed.</summary>
    public const int StallMs = 3000;

    /// <summary>After this long above the limit, writes share what eviction frees instead of waiting for all of it.</summary>
    public const int MaxWaitMs = 250;

    // Eviction starts this fraction below the limit, so that writes rarely wait for it.
    private const int HeadroomDivisor = 32;
    private const int MinBatchDivisor = 256;

    private long lastUsedBytes;
    private long withinLimitAt;
    private long freedAt;

    /// <summary>The bytes to evict next; 0 if there is room.</summary>
    public long WantedBytes { get; private set; }

    /// <summary>Replaces the limit for writes while it is higher. It falls by half of what is freed.</summary>
    public long CeilingBytes { get; private set; }

    public bool IsStalled { get; private set; }

    /// <param name="maxBytes">0 if nothing is to be evicted.</param>
    public void Observe(long usedBytes, long maxBytes, long now)
    {
        var freed = lastUsedBytes - usedBytes;
        lastUsedBytes = usedBytes;
        var excess = maxBytes == 0 ? 0 : usedBytes - (maxBytes - (maxBytes / HeadroomDivisor));
        WantedBytes = excess > 0 ? excess + (maxBytes / MinBatchDivisor) : 0;
        if (maxBytes == 0 || usedBytes <= maxBytes)
        {
            (withinLimitAt, freedAt, CeilingBytes) = (now, now, 0);
        }
        else if (freed > 0)
        {
            freedAt = now;
            CeilingBytes = CeilingBytes > 0 ? CeilingBytes - (freed / 2) : now - withinLimitAt >= MaxWaitMs ? usedBytes + (freed / 2) : 0;
        }

        IsStalled = now - freedAt >= StallMs;
    }
}
