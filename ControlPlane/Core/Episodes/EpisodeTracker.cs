using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>A plan for load that has started.</summary>
/// <param name="Price">See <see cref="SlowSeconds.Of"/>.</param>
/// <param name="Before">The last measurement without it, if it has only just started.</param>
internal sealed record PlanInEffect(Plan Plan, DateTimeOffset StartedAt, double Price, MeasuredLoad Before, bool IsRunning);

/// <summary>The only judge of what is overloaded, and since when. Only a measurement ends an episode.</summary>
internal static class EpisodeTracker
{
    /// <summary>Ended episodes and past remedies count for this long, in model time.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(30);

    /// <summary>An episode ends after this long within its limit. A longer gap between two measurements counts as this much.</summary>
    private const double CalmSeconds = 60;

    /// <summary>About the harm at the demand that is assumed for a saturated node.</summary>
    private const double SaturatedRate = 4;

    private const int MaxRisen = 8;

    /// <param name="elapsed">The real time since the previous measurement.</param>
    /// <param name="plans">Those that run, or have started since then.</param>
    public static EpisodeLog Next(EpisodeLog log, ClusterLoad load, DateTimeOffset now, TimeSpan elapsed, IReadOnlyList<PlanInEffect> plans)
    {
        var seconds = Math.Min(CalmSeconds, elapsed.TotalSeconds * load.Pace);
        var running = plans.Where(plan => plan.IsRunning).Select(plan => plan.Plan.Hash).ToHashSet();
        var begun = plans.ExceptBy(log.Remedies.Select(remedy => remedy.Plan), plan => plan.Plan.Hash)
            .Select(plan => RemedyOf(plan, log, load)).OfType<Remedy>().ToList();
        var isCalm = !log.Open.Any(episode => episode is { IsOver: true, WasFelt: true });
        var remedies = log.Remedies.Concat(begun).Where(remedy => now - remedy.StartedAt < Memory || running.Contains(remedy.Plan))
            .Select(remedy => remedy.State == RemedyState.Lapsed ? remedy : remedy with { LoadSeconds = remedy.LoadSeconds + seconds })
            .Select(remedy => running.Contains(remedy.Plan) ? remedy : remedy.After(load, seconds, isCalm));

        var answered = begun.SelectMany(remedy => remedy.Nodes).ToHashSet();
        var known = log.Episodes.Where(episode => !(now - episode.EndedAt > Memory))
            .Select(episode => episode.IsOfNodeCpu && answered.Contains(episode.Subject) ? episode with { Harm = 0, Seconds = 0 } : episode)
            .ToLookup(episode => (episode.Subject, episode.IsNode, episode.Resource));
        var episodes = Readings(load).Select(r => Next(known[(r.Subject, r.IsNode, r.Resource)].FirstOrDefault(), r, load, now, seconds));
        return new([.. episodes.OfType<Episode>()], [.. remedies]);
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

    // Null for a plan that runs ahead of any overload, or after it.
    private static Remedy? RemedyOf(PlanInEffect started, EpisodeLog log, ClusterLoad load)
    {
        var undo = Shift.Of(started.Plan, isUndone: true);
        var nodes = load.Members.Zip(load.Under(undo, load.Newest), load.Under(Shift.Of(started.Plan), load.Newest))
            .Where(node => Math.Abs(node.Second - node.Third) > 1e-6).Select(node => node.First.Member.Name).ToList();
        var worst = nodes.Select(node => log.Of(node)).Where(episode => episode?.BeganAt <= started.StartedAt).MaxBy(e => e?.Load);
        if (worst is null || worst.Load <= load.ComfortZone)
        {
            return null;
        }

        var (segments, then) = (undo.SegmentsIn(load.Map).ToList(), started.Before);
        var moved = Math.Max(segments.Sum(then.Present), segments.Sum(segment => then.Of(LoadRole.Lead, segment) ?? 0));

        // Weighted by load, so that neither idle bystanders nor those that have just cooled hide its hot keys.
        double Weighted(Func<int, double> other) => segments.Sum(segment => then.Present(segment) * other(segment));
        var usual = Weighted(segment => double.MinNumber(then.Present(segment), then.Window?.Earlier[segment] ?? double.NaN));
        return new(started.Plan.Hash, started.StartedAt, started.Price, nodes, undo, worst.Load, moved)
        {
            LoadSeconds = worst.Seconds,
            UsualMillicores = segments.Sum(then.Present) * usual / Math.Max(1e-9, Weighted(then.Present)),
            Queueing = Math.Clamp(worst.Rate / load.HarmAt(worst.Load), 1, SaturatedRate),
        };
    }

    private static IEnumerable<Reading> Readings(ClusterLoad load)
    {
        var led = load.Map.Shards.ToLookup(load.LeaderOf, shard => shard.Id);
        foreach (var (node, cpu) in load.Members.Zip(load.Latest()))
        {
            var (name, has, use) = (node.Member.Name, node.Member.Capacity, double.IsNaN(cpu) ? null : node.Use);

            // Requests queue from the moment that a node is full, so harm does not jump at saturation.
            var saturation = node.IsSaturated ? 1 : (cpu - PlanLimits.Full) / (1 - PlanLimits.Full);
            var rate = Math.Min(SaturatedRate, double.MaxNumber(load.HarmAt(cpu), saturation * SaturatedRate));
            yield return new(name, true, null, cpu, led[node.Member.Id].SelectMany(load.Owned.Of), rate);
            yield return new(name, true, NodeResource.Memory, node.Evicts ? 0 : ClusterLoad.Ratio(use?.MemoryBytes, has.MemoryBytes), []);
            yield return new(name, true, NodeResource.Disk, ClusterLoad.Ratio(use?.DiskBytesPerSecond, has.DiskBytesPerSecond), []);
            yield return new(
                name, true, NodeResource.Network, ClusterLoad.Ratio(use?.NetworkBytesPerSecond, has.NetworkBytesPerSecond), []);
            foreach (var shard in led[node.Member.Id])
            {
                var millicores = double.IsNaN(cpu) ? cpu : load.Newest.Sum(LoadRole.Lead, load.Owned.Of(shard));
                yield return new(shard.ToString(), false, null, millicores / load.ThresholdMillicores, load.Owned.Of(shard));
            }
        }
    }

    private sealed record Reading(
        string Subject, bool IsNode, NodeResource? Resource, double Load, IEnumerable<int> Segments, double Rate = 0);
}
