namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Reuses a query's result until the store's version changes. Safe for concurrent use.</summary>
internal sealed class VersionedCache<T>(TimeProvider realTime)
    where T : class
{
    /// <summary>The version misses another process's writes, and a commit that the server completes after a timeout.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private volatile Entry? entry;

    /// <summary>The last result, however old.</summary>
    public T? Last => entry?.Value;

    /// <param name="version">Read before the query, so that a result which a change overtakes is not reused.</param>
    public async ValueTask<T> GetAsync(int version, Func<CancellationToken, Task<T>> query, CancellationToken cancellation)
    {
        if (entry is { } kept && kept.Version == version && realTime.GetElapsedTime(kept.At) < MaxAge)
        {
            return kept.Value;
        }

        var at = realTime.GetTimestamp();
        var value = await query(cancellation);
        entry = new Entry(value, version, at);
        return value;
    }

    private sealed record Entry(T Value, int Version, long At);
}
