using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>
/// Finds caches in which data without a TTL displaces the rest. Such a server looks like any full cache until nothing is left to
/// evict, and then refuses writes.
/// </summary>
internal static class CacheDisplacement
{
    /// <summary>One growing key adds nothing to the count, and shows only in what it displaces. The end then has to be this near.</summary>
    private static readonly TimeSpan Imminent = TimeSpan.FromMinutes(10);

    public static Condition? Of(FleetNode node, VitalsHistory history, ClusterTerms terms)
    {
        if (history.Windows().Select(window => Describe(node, window)).FirstOrDefault(found => found is not null) is not { } evidence)
        {
            return null;
        }

        var (name, rule) = (node.Member.Name, ConditionTable.CacheDisplaced);
        var title = $"Data without a TTL is filling the cache on {name}";
        return rule.On(name, title, $"{evidence} {rule.Remedy}") with { Cause = MainCause.OfGrowth(terms, name) };
    }

    private static string? Describe(FleetNode node, VitalsWindow window)
    {
        var (last, used) = window.Samples[^1];
        var (keys, meanBytes) = (window.TrendOf(s => s.Vitals.PermanentKeys)?.PerSecond ?? 0, used / Math.Max(1.0, last.Keys));
        var leak = keys * (GrowingKeyBytes(node, last) ?? meanBytes);
        var growth = $"Keys without a TTL grow by {Show.Count((long)(60 * keys))} a minute. ";
        if (last.EvictedKeys == window.Samples[0].Vitals.EvictedKeys)
        {
            var filling = window.TrendOf(s => s.MemoryBytes);
            return filling?.Until(node.Member.Capacity.MemoryBytes - used) is { } full && 2 * leak >= filling.PerSecond
                ? $"{growth}The memory is full in about {Show.Duration(full)}, and then only keys with a TTL can be evicted." : null;
        }

        var shrinking = window.TrendOf(s => -s.Vitals.ExpiringKeys);
        if (last.PermanentKeys == 0 || shrinking?.Until(last.ExpiringKeys) is not { } empty)
        {
            return null;
        }

        var end = $"The {Show.Count(last.ExpiringKeys)} keys with a TTL are all evicted in about {Show.Duration(empty)}, "
            + "and then writes fail with OOM.";
        if (2 * leak >= meanBytes * shrinking.PerSecond)
        {
            return growth + end;
        }

        return empty < Imminent ? end : null;
    }

    // No counter has the bytes without a TTL. A prefix with far more keys than lack a TTL cannot be theirs.
    private static double? GrowingKeyBytes(FleetNode node, ServerVitals vitals) => node.Account?.Memory?.Causes
        .Where(part => part.BytesPerSecond > 0 && part.Bytes / part.BytesPerKey <= 2 * vitals.PermanentKeys).Max(part => part.BytesPerKey);
}
