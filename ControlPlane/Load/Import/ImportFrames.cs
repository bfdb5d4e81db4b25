using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>Turns counted requests into history frames: reads, writes and the CPU that they would cost here.</summary>
internal static class ImportFrames
{
    /// <summary>By how much the log's times are shifted, in whole buckets.</summary>
    public static TimeSpan Shift(CountedLog log, ImportShift shift, DateTimeOffset now, TimeSpan kept, TimeZoneInfo zone)
    {
        var step = TimeSpan.FromSeconds(log.Tier.Seconds());
        var toNow = TimeSpan.FromTicks((now - log.Last).Ticks / step.Ticks * step.Ticks);
        toNow = log.Last + toNow > now ? toNow - step : toNow;
        return shift switch
        {
            ImportShift.None => TimeSpan.Zero,
            ImportShift.EndNow => toNow,
            _ when log.Last <= now && log.First > now - kept => TimeSpan.Zero,
            _ => WholeWeeks(log.Last, now, zone),
        };
    }

    /// <summary>
    /// The frames of all tiers from the counts' own on. A log's count over an interval becomes a rate at N: what a node would feel if the log
    /// were replayed at N log seconds per real second. From first to last request a segment without requests is a true zero, except in the log's gaps.
    /// </summary>
    /// <param name="log">What was counted, log time.</param>
    /// <param name="shift">By how much its times are shifted.</param>
    /// <param name="segments">Segments of the cluster.</param>
    /// <param name="factor">N, model seconds per real second.</param>
    /// <param name="cost">CPU µs of a read, a write, and a write for a follower.</param>
    /// <param name="source">The import's id.</param>
    public static IEnumerable<List<FrameRow>> Of(
        CountedLog log, TimeSpan shift, int segments, double factor, (double Read, double Write, double Follow) cost, long source)
    {
        var step = log.Tier.Seconds();
        var tiers = HistoryTiers.All.Where(t => t >= log.Tier).ToArray();
        var open = new Dictionary<HistoryTier, OpenFrame>();
        var shiftSeconds = (long)shift.TotalSeconds;
        var last = log.Buckets.Keys.Last();
        var gapEnds = log.Gaps.ToDictionary(gap => gap.From, gap => gap.To);
        var (reads, writes) = (new long[segments], new long[segments]);
        for (var start = log.Buckets.Keys.First(); start <= last; start += step)
        {
            start = gapEnds.GetValueOrDefault(start, start);
            Array.Clear(reads);
            Array.Clear(writes);
            log.Buckets.GetValueOrDefault(start)?.AddTo(reads, writes);
            var lasted = Lasted(log, start, step);
            foreach (var tier in tiers)
            {
                var frameStart = tier.StartOf(start + shiftSeconds);
                if (open.TryGetValue(tier, out var frame) && frame.Start != frameStart)
                {
                    yield return frame.Rows(tier, source);
                    frame = null;
                }

                frame ??= open[tier] = new OpenFrame(frameStart, segments);
                frame.Add(reads, writes, lasted, factor, cost);
            }
        }

        foreach (var (tier, frame) in open)
        {
            yield return frame.Rows(tier, source);
        }
    }

    /// <summary>About how many lists <see cref="Of"/> gives: to tell how far writing them is.</summary>
    public static double Count(CountedLog log) =>
        HistoryTiers.All.Where(t => t >= log.Tier).Sum(t => ((t.StartOf(log.Buckets.Keys.Last()) - t.StartOf(log.Buckets.Keys.First())) / t.Seconds()) + 1);

    // Weeks of the zone's clock, so that a winter's 09:00 is 09:00 in summer too.
    private static TimeSpan WholeWeeks(DateTimeOffset last, DateTimeOffset now, TimeZoneInfo zone)
    {
        for (var weeks = Math.Floor((now - last).TotalDays / 7) + 1; ; weeks--)
        {
            var shift = TimeSpan.FromDays(7 * weeks);
            shift += zone.GetUtcOffset(last) - zone.GetUtcOffset(last + shift);
            if (last + shift <= now)
            {
                return shift;
            }
        }
    }

    /// <summary>Seconds of a bucket between first and last request; at least one, so that a single request is no infinite rate.</summary>
    private static double Lasted(CountedLog log, long start, int step)
    {
        var from = Math.Max(start, log.First.ToUnixTimeMilliseconds() / 1000.0);
        var to = Math.Min(start + step, log.Last.ToUnixTimeMilliseconds() / 1000.0);
        return Math.Max(1, to - from);
    }

    private sealed class OpenFrame(long start, int segments)
    {
        private readonly (LoadMetric Metric, MetricFrame Frame)[] metrics =
            [.. new[] { LoadMetric.Reads, LoadMetric.Writes, LoadMetric.Cpu, LoadMetric.FollowerCpu }.Select(m => (m, new MetricFrame(segments)))];

        public long Start { get; } = start;

        public void Add(long[] read, long[] written, double lasted, double factor, (double Read, double Write, double Follow) cost)
        {
            var (perRequest, frames) = (factor / lasted, metrics);
            for (var i = 0; i < segments; i++)
            {
                var (reads, writes) = (read[i] * perRequest, written[i] * perRequest);
                frames[0].Frame.Add(i, reads, lasted, covers: true);
                frames[1].Frame.Add(i, writes, lasted, covers: true);
                frames[2].Frame.Add(i, ((reads * cost.Read) + (writes * cost.Write)) / 1000, lasted, covers: true);
                frames[3].Frame.Add(i, writes * cost.Follow / 1000, lasted, covers: true);
            }
        }

        public List<FrameRow> Rows(HistoryTier tier, long source) =>
            [.. metrics.Select(m => new FrameRow { Tier = (byte)tier, Metric = (byte)m.Metric, Start = Start, Source = source, Data = m.Frame.Encode(m.Metric) })];
    }
}
