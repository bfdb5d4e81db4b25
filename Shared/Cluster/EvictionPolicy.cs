namespace ShardConsole.Shared.Cluster;

/// <summary>Which keys a node evicts first at its memory limit.</summary>
public enum EvictionOrder
{
    /// <summary>None: writes that may add data are refused.</summary>
    None,

    /// <summary>The least recently used.</summary>
    Lru,

    /// <summary>The least frequently used.</summary>
    Lfu,

    /// <summary>Any.</summary>
    Random,

    /// <summary>Those that expire soonest.</summary>
    Ttl,
}

/// <summary>A value of Redis's maxmemory-policy.</summary>
/// <param name="IsVolatile">Only keys with an expiry may be evicted.</param>
public sealed record EvictionPolicy(string Name, EvictionOrder Order, bool IsVolatile)
{
    /// <summary>The default.</summary>
    public static readonly EvictionPolicy NoEviction = new("noeviction", EvictionOrder.None, false);

    /// <summary>In the order in which Redis lists them.</summary>
    public static readonly IReadOnlyList<EvictionPolicy> All =
    [
        new("volatile-lru", EvictionOrder.Lru, true),
        new("volatile-lfu", EvictionOrder.Lfu, true),
        new("volatile-random", EvictionOrder.Random, true),
        new("volatile-ttl", EvictionOrder.Ttl, true),
        new("allkeys-lru", EvictionOrder.Lru, false),
        new("allkeys-lfu", EvictionOrder.Lfu, false),
        new("allkeys-random", EvictionOrder.Random, false),
        NoEviction,
    ];

    /// <summary>The policy of that name, in any case; null if there is none.</summary>
    public static EvictionPolicy? Find(string name) => All.FirstOrDefault(p => p.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Whether a server makes room at its memory limit. A volatile policy counts only once it has evicted, because it needs keys
    /// with an expiry. The name is matched by prefix, since newer servers add policies.
    /// </summary>
    public static bool EvictsAtLimit(string name, long maxMemory, long evictedKeys) =>
        maxMemory > 0 && (name.StartsWith("allkeys-", StringComparison.OrdinalIgnoreCase)
            || (name.StartsWith("volatile-", StringComparison.OrdinalIgnoreCase) && evictedKeys > 0));

    /// <summary>The error for an option that names no policy; empty if it names one.</summary>
    public static IEnumerable<string> Problems(string option, string name) =>
        Find(name) is null ? [$"{option} '{name}' is not one of {string.Join(", ", All.Select(p => p.Name))}."] : [];
}
