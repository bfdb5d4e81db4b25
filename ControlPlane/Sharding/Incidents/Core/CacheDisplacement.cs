using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>
/// Finds caches in which data without a TTL displaces the rest. Such a server looks like any full cache until nothing is left to
/// evict, and then refuses writes. Not thread-safe.
/// </summary>
internal sealed class CacheDisplacement
{
    /// <summary>The growth has to show in each interval between these samples. A move or a bulk load is a single step.</summary>
    private const int Samples = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>How near the end must be if the number of keys without a TTL grows, and if it does not.</summary>
    private static readonly TimeSpan Horizon = TimeSpan.FromHours(4), ShortHorizon = TimeSpan.FromMinutes(10);

    private Dictionary<string, List<Sample>> samplesByRun = [];

    public List<Condition> Observe(FleetState state, ClusterTerms terms)
    {
        var (found, next) = (new List<Condition>(), new Dictionary<string, List<Sample>>());
        foreach (var node in state.Nodes.Where(node => node.Replicas.Any(FleetNode.Leads)))
        {
            var samples = next[node.RunId] = samplesByRun.GetValueOrDefault(node.RunId) ?? [];
            if (node.Vitals is not { EvictsOnlyExpiring: true } vitals)
            {
                continue;
            }

            if (samples.Count == 0 || vitals.At - samples[^1].Vitals.At >= Interval)
            {
                samples.Add(new Sample(vitals, node.Member.Capacity.MemoryBytes - node.Use.MemoryBytes));
                samples.RemoveRange(0, Math.Max(0, samples.Count - Samples));
            }

            if (samples.Count == Samples && !state.IsResharding && Describe(samples) is { } evidence)
            {
                var (name, rule) = (node.Member.Name, ConditionTable.CacheDisplaced);
                var title = $"Data without a TTL is filling the cache on {name}";
                found.Add(rule.On(name, title, $"{evidence} {rule.Remedy}") with { Cause = MainCause.OfGrowth(terms, name) });
            }
        }

        samplesByRun = next;
        return found;
    }

    private static string? Describe(List<Sample> samples)
    {
        var (first, last) = (samples[0].Vitals, samples[^1].Vitals);
        var seconds = (last.At - first.At).TotalSeconds;
        var steps = samples.Zip(samples.Skip(1), (from, to) => (From: from.Vitals, To: to.Vitals)).ToList();
        var isLeaking = steps.TrueForAll(step => step.To.PermanentKeys > step.From.PermanentKeys);
        var (gained, lost) = (last.PermanentKeys - first.PermanentKeys, first.ExpiringKeys - last.ExpiringKeys);
        var growth = isLeaking ? $"Keys without a TTL grow by {Show.Count((long)(60 * gained / seconds))} a minute. " : "";
        double SecondsLeft(long left, long used) => used > 0 ? seconds * Math.Max(0, left) / used : double.PositiveInfinity;

        if (last.EvictedKeys == first.EvictedKeys)
        {
            // A cache that is warming up gains mostly keys with a TTL.
            var untilFull = SecondsLeft(samples[^1].FreeBytes, samples[0].FreeBytes - samples[^1].FreeBytes);
            return isLeaking && gained > -lost && untilFull < Horizon.TotalSeconds
                ? $"{growth}The memory is full in about {Show.Seconds(untilFull)}, and then only keys with a TTL can be evicted." : null;
        }

        // One growing key adds nothing to the count, and shows only in what it displaces.
        var isShrinking = last.PermanentKeys > 0 && steps.TrueForAll(step => step.To.ExpiringKeys < step.From.ExpiringKeys);
        var untilEmpty = SecondsLeft(last.ExpiringKeys, lost);
        var isNear = (isLeaking && untilEmpty < Horizon.TotalSeconds) || (isShrinking && untilEmpty < ShortHorizon.TotalSeconds);
        return isNear
            ? $"{growth}The {Show.Count(last.ExpiringKeys)} keys with a TTL are all evicted in about {Show.Seconds(untilEmpty)}, "
                + "and then writes fail with OOM."
            : null;
    }

    private sealed record Sample(ServerVitals Vitals, long FreeBytes);
}
