namespace ShardConsole.NodeAgent.Load;

/// <summary>CPU of one segment in one bucket, microseconds.</summary>
internal readonly record struct SegmentCpu(long LeaderMicros, long FollowerMicros);

/// <summary>
/// Distributes what the process really used over the segments. The recorder sees only a command's own work; parsing, sockets and the kernel's share are
/// not seen, and what it measures is time, in which another process may have had the processor for up to a millisecond (see <see cref="ProcessorTime"/>). So, with
/// weight = recorded time + fixed share × number (of commands served, of entries followed) and
/// serving CPU = the process's CPU in the bucket − what it uses when it serves nobody:
/// where the weights add up to more than the serving CPU, what is too much is taken from the work that took longest for what it was: there another process had the processor, and all
/// others would be made cheap by it. Where they do not, the rest goes by number, at most <see cref="CpuAttributionOptions.MaxOverhead"/> fixed shares for each. What was not seen does not go by the time that was: a node's first command waits for its code to be
/// compiled, and its segment would be blamed for all that the node does meanwhile.
/// The sum over all segments is therefore the serving CPU, or less where that would blame a few commands for the node's own overhead; never more.
/// </summary>
internal static class CpuAttribution
{
    /// <summary>About a commit of its own. Beyond that, a few writes would be blamed for the node's upkeep.</summary>
    private const double MaxWritePathMicros = 300;

    /// <summary>Adds the CPU of replicating and storing to the segments that were written. It is most of what a write costs.</summary>
    /// <param name="micros">Includes the recorded time of applying them.</param>
    public static IEnumerable<SegmentTally> WithWritePath(IReadOnlyList<SegmentTally> segments, double micros)
    {
        var applying = segments.Sum(s => s.FollowerCpuMicros + (s.CpuMicros * s.Writes / Served(s)));
        var each = Math.Clamp((micros - applying) / Math.Max(1, segments.Sum(s => s.Writes + s.FollowedEntries)), 0, MaxWritePathMicros);
        return segments.Select(s => s with
        {
            CpuMicros = s.CpuMicros + (each * s.Writes),
            FollowerCpuMicros = s.FollowerCpuMicros + (each * s.FollowedEntries),
        });
    }

    /// <summary>CPU per segment, in the order of <paramref name="segments"/>.</summary>
    /// <param name="segments">What was counted.</param>
    /// <param name="processMicros">CPU of the process in the bucket, user and kernel.</param>
    /// <param name="idleMicros">CPU that the process uses in such a bucket when it serves nobody.</param>
    /// <param name="options">Weights.</param>
    public static SegmentCpu[] Distribute(
        IReadOnlyList<SegmentTally> segments, double processMicros, double idleMicros, CpuAttributionOptions options)
    {
        var (recorded, overhead) = (0.0, 0.0);
        foreach (var segment in segments)
        {
            recorded += segment.CpuMicros + segment.FollowerCpuMicros;
            overhead += LeaderOverhead(segment, options) + FollowerOverhead(segment, options);
        }

        var serving = Math.Max(0, processMicros - idleMicros);
        var isTooMuch = recorded + overhead > serving;
        var longest = isTooMuch ? Longest(segments, serving - overhead) : double.MaxValue;
        var up = overhead <= 0 ? 1 : isTooMuch ? Math.Min(1, serving / overhead) : Math.Min((serving - recorded) / overhead, options.MaxOverhead);
        var perTrip = segments.Sum(s => LeaderOverhead(s, options)) / Math.Max(1e-9, segments.Sum(s => RoundTrips(s, options)));
        var result = new SegmentCpu[segments.Count];
        var carry = 0.0;
        for (var i = 0; i < result.Length; i++)
        {
            var s = segments[i];
            result[i] = new SegmentCpu(
                Round(Math.Min(s.CpuMicros, longest * Served(s)) + (up * perTrip * RoundTrips(s, options)), ref carry),
                Round(Math.Min(s.FollowerCpuMicros, longest * Followed(s)) + (up * FollowerOverhead(s, options)), ref carry));
        }

        return result;
    }

    /// <summary>
    /// What the node uses by itself, mcore, after one more bucket. Buckets in which nothing was served show it, but those of a young node (its code is compiled) and those in which it
    /// tidies up are dear, so the estimate rises by little and falls fast. Where somebody was served it can only fall: it is never more than all that was used.
    /// </summary>
    /// <param name="idle">As it was, mcore.</param>
    /// <param name="tally">What was served in the bucket.</param>
    /// <param name="process">CPU of the process, mcore.</param>
    /// <param name="options">How fast it rises and falls.</param>
    public static double Idle(double idle, BucketTally tally, double process, CpuAttributionOptions options) =>
        process < idle ? idle + (options.IdleFall * (process - idle))
        : tally.Segments.Any(s => s.Commands + s.FollowedEntries + s.ScannedKeys > 0) ? idle
        : Math.Min(process, idle + options.IdleRiseMillicores);

    /// <summary>What the commands have certainly cost. Their recorded time is capped, because it includes waits for the processor.</summary>
    public static double LeastServingMicros(IEnumerable<SegmentTally> segments, CpuAttributionOptions options) =>
        segments.Sum(segment => Math.Min(segment.CpuMicros, 2 * LeaderOverhead(segment, options)));

    // The most time a piece of work may have taken so that all together took no more than was left: what is below it keeps its own.
    private static double Longest(IReadOnlyList<SegmentTally> segments, double left)
    {
        if (left <= 0)
        {
            return 0;
        }

        var parts = segments.SelectMany(s => new[] { (Time: s.CpuMicros, Pieces: Served(s)), (Time: s.FollowerCpuMicros, Pieces: Followed(s)) }).OrderBy(p => p.Time / p.Pieces).ToList();
        var pieces = parts.Sum(p => p.Pieces);
        foreach (var part in parts)
        {
            if (part.Time / part.Pieces * pieces >= left)
            {
                return left / pieces;
            }

            (left, pieces) = (left - part.Time, pieces - part.Pieces);
        }

        return double.MaxValue;
    }

    // The unseen CPU goes by round trips. Commands of a pipeline share one, which shows in their recorded time: it includes the send.
    private static double RoundTrips(SegmentTally segment, CpuAttributionOptions options) =>
        segment.CpuMicros > 0 ? Math.Min(segment.Commands, segment.CpuMicros / (2 * options.FixedMicrosPerCommand)) : segment.Commands;

    private static double Served(SegmentTally segment) => Math.Max(1, segment.Commands);

    private static double Followed(SegmentTally segment) => Math.Max(1, segment.FollowedEntries);

    private static double LeaderOverhead(SegmentTally segment, CpuAttributionOptions options) => options.FixedMicrosPerCommand * segment.Commands;

    private static double FollowerOverhead(SegmentTally segment, CpuAttributionOptions options) => options.FixedMicrosPerFollowedEntry * segment.FollowedEntries;

    /// <summary>Rounds so that the rounded parts add up to the rounded sum: what one part loses the next one gets.</summary>
    private static long Round(double value, ref double carry)
    {
        var rounded = Math.Floor(value + carry + 1e-9);
        carry += value - rounded;
        return (long)rounded;
    }
}
