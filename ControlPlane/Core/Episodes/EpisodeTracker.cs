using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>The only judge of what is overloaded, and since when. Only a measurement ends an episode.</summary>
internal static class EpisodeTracker
{
    /// <summary>Ended episodes count for this long, in model time.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(30);

    /// <summary>An episode ends after this long within its limit. A longer gap between two measurements counts as this much.</summary>
    private const double CalmSeconds = 60;

    /// <summary>About the harm at the demand that is assumed for a saturated node.</summary>
    private const double SaturatedRate = 4;

    private const int MaxRisen = 8;

    /// <param name="elapsed">The real time since the previous measurement.</param>
    public static EpisodeLog Next(EpisodeLog log, ClusterLoad load, DateTimeOffset now, TimeSpan elapsed)
    {
        var seconds = Math.Min(CalmSeconds, elapsed.TotalSeconds * load.Pace);
        var known = log.Episodes.Where(episode => !(now - episode.EndedAt > Memory))
            .ToLookup(episode => (episode.Subject, episode.IsNode, episode.Resource));
        var episodes = Readings(load).Select(r => Next(known[(r.Subject, r.IsNode, r.Resource)].FirstOrDefault(), r, load, now, seconds));
        return log with { Episodes = [.. episodes.OfType<Episode>()] };
    }

    private static Episode? Next(Episode? episode, Reading reading, ClusterLoad load, DateTimeOffset now, double seconds)
    {
        var (interval, isOver) = (load.Newest.Span.TotalSeconds * load.Pace, reading.Load > (reading.IsNode ? load.ComfortZone : 1));

        // Scores are refreshed between two polls, so part of a new reading's interval was already counted, at the earlier rate.
        var recounted = Math.Max(0, Math.Min(interval, Saturation.WindowMs / 1000.0) - seconds);
        if (isOver)
        {
            // A reading covers only its own interval. Before that, the lower of two readings is certain.
            var covered = Math.Min(seconds, interval);
            (episode, seconds) = episode is { EndedAt: null } ? (episode, seconds) : (Begin(reading, load, now), covered);
            var age = Math.Max(episode.Seconds + seconds, reading.IsNode ? 0 : SecondsOverThreshold(reading, load));
            var added = (covered * reading.Rate) + ((seconds - covered) * Math.Min(episode.Rate, reading.Rate))
                + (recounted * (reading.Rate - episode.Rate));
            return episode.Adding(added) with { Load = reading.Load, Rate = reading.Rate, Seconds = age, CalmSeconds = null };
        }

        if (episode is not { EndedAt: null } || double.IsNaN(reading.Load))
        {
            return episode;
        }

        var calm = episode.CalmSeconds + seconds ?? 0;
        episode = episode.Adding(-recounted * episode.Rate);
        episode = episode with { Load = reading.Load, Rate = 0, Seconds = Math.Max(0, episode.Seconds - seconds), CalmSeconds = calm };

        // The next rise may have another cause.
        return episode with { Harm = episode.Harm * Math.Exp(-2 * seconds / CalmSeconds), EndedAt = calm >= CalmSeconds ? now : null };
    }

    private static Episode Begin(Reading reading, ClusterLoad load, DateTimeOffset now)
    {
        double Rise(int segment) => load.Measured.Present(segment) - load.Measured.Window?.Earlier[segment] ?? 0;
        int[] risen = [.. reading.Segments.Where(s => Rise(s) > load.Measured.Present(s) / 4).OrderByDescending(Rise).Take(MaxRisen)];
        return new(reading.Subject, reading.IsNode, reading.Resource, now) { Risen = risen };
    }

    // A shard's load may be older than its threshold, or than its ownership of the segments.
    private static double SecondsOverThreshold(Reading shard, ClusterLoad load) =>
        load.Pace * (load.Measured.Window?.Last(TimeSpan.MaxValue) ?? [])
        .Where(sample => sample.Sum(LoadRole.Lead, shard.Segments) > load.ThresholdMillicores).Sum(sample => sample.Span.TotalSeconds);

    private static IEnumerable<Reading> Readings(ClusterLoad load)
    {
        var led = load.Map.Shards.ToLookup(load.LeaderOf, shard => shard.Id);
        foreach (var (node, cpu) in load.Members.Zip(load.Latest()))
        {
            var (name, has, use) = (node.Member.Name, node.Member.Capacity, double.IsNaN(cpu) ? null : node.Use);

            // Requests queue from the moment that a node is full, so harm does not jump at saturation.
            var saturation = node.IsSaturated ? 1 : (cpu - PlanLimits.Full) / (1 - PlanLimits.Full);
            var rate = Math.Min(SaturatedRate, double.MaxNumber(SlowSeconds.Rate(cpu, load.ComfortZone), saturation * SaturatedRate));
            yield return new(name, true, null, cpu, led[node.Member.Id].SelectMany(load.Owned.Of), rate);
            yield return new(name, true, NodeResource.Memory, node.Evicts ? 0 : ClusterLoad.Ratio(use?.MemoryBytes, has.MemoryBytes), []);
            yield return new(name, true, NodeResource.Disk, ClusterLoad.Ratio(use?.DiskBytesPerSecond, has.DiskBytesPerSecond), []);
            yield return new(
                name, true, NodeResource.Network, ClusterLoad.Ratio(use?.NetworkBytesPerSecond, has.NetworkBytesPerSecond), []);
            foreach (var shard in led[node.Member.Id])
            {
                yield return new(shard.ToString(), false, null, double.IsNaN(cpu) ? cpu : load.RatioOf(shard), load.Owned.Of(shard));
            }
        }
    }

    private sealed record Reading(
        string Subject, bool IsNode, NodeResource? Resource, double Load, IEnumerable<int> Segments, double Rate = 0);
}
