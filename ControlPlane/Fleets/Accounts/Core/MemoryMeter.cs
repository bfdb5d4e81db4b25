using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Fleets.Accounts.Core;

/// <summary>A server's memory at one moment, on any engine.</summary>
/// <param name="MaxMemory">What <paramref name="Used"/> is compared with; 0 for none.</param>
internal sealed record MemoryReading(DateTimeOffset At, long Used, long Resident, long MaxMemory, List<MemoryCause> Parts)
{
    /// <summary>The limit of the resident memory; null if it is unknown.</summary>
    public long? ResidentLimit { get; init; }

    /// <summary>The same, if it was stated.</summary>
    public long? Stated { get; init; }

    /// <summary>What replication's buffers fill once and then keep.</summary>
    public long Backlog { get; init; }

    /// <summary>The process itself does not count towards maxmemory.</summary>
    public bool CountsOnlyData { get; init; }
}

/// <summary>Follows the <see cref="Trend"/> of each part of one server's memory. Not safe for concurrent use.</summary>
internal sealed class MemoryMeter
{
    /// <summary>A smaller part, or a smaller gain, is not shown.</summary>
    private const double LeastShare = 0.01, LeastGainBytes = 512 << 10;

    /// <summary>Samples are noisy. A prefix has to gain this share of what all data gains, or the second share of all data.</summary>
    private const double ShareOfGain = 0.4, ShareOfData = 0.15;

    private const double FullShare = 0.9;

    /// <summary>The lengths of the intervals that are tried, in polls.</summary>
    private static readonly int[] Strides = [2, 12, 120];

    private readonly List<Reading>[] past = [.. Strides.Select(_ => new List<Reading>())];
    private long polls;

    // Null while the data does not grow.
    private Reading? beforeGrowth;

    /// <summary>Null if the server does not report its memory.</summary>
    public MemoryExplanation? Latest { get; private set; }

    public void Add(MemoryReading server)
    {
        var now = new Reading(polls++, server.At, server.Used, server.Resident, server.Parts);
        var windows = new List<Reading[]>();
        foreach (var (readings, stride) in past.Zip(Strides))
        {
            windows.Add([.. readings.Where(old => 2 * (now.Poll - old.Poll) >= stride).TakeLast(Trend.Intervals), now]);
            if (now.Poll % stride == 0)
            {
                readings.Add(now);
                readings.RemoveRange(0, Math.Max(0, readings.Count - Trend.Intervals - 1));
            }
        }

        windows.RemoveAll(window => window.Length <= Trend.Intervals);
        var growing = windows.Find(window => RateOf(window, Data) is not null);
        beforeGrowth = growing is null ? null : beforeGrowth ?? growing[0];
        Latest = now.Used + now.Resident > 0 ? Explain(server, now, windows) : null;
    }

    private MemoryExplanation Explain(MemoryReading server, Reading now, List<Reading[]> windows)
    {
        static long? Known(long bytes) => bytes > 0 ? bytes : null;
        double? First(Func<Reading[], double?> rate) => windows.Select(rate).FirstOrDefault(found => found is not null);

        var maxMemory = Known(server.MaxMemory);
        var isFull = now.Used >= FullShare * maxMemory;
        double? Rate(MemoryCause part) =>
            First(window => RateOf(window, part, isFull)) ?? (ShareOfGrowth(part, now) * First(window => RateOf(window, Data)));
        var parts = now.Parts.Where(part => part.Bytes > 0 && part.Bytes >= LeastShare * now.Used)
            .Select(part => part with { BytesPerSecond = IsBacklog(part, server) ? null : Rate(part) });

        // Fixed overhead comes last. So does what maxmemory does not count, unless the container is the nearer limit.
        var isUsedNearer = (double)now.Used / maxMemory > ((double)now.Resident / server.ResidentLimit ?? 0);
        bool ComesLast(MemoryCause part) => IsBacklog(part, server) || part is { Kind: MemoryKind.Other, BytesPerSecond: null }
            || (isUsedNearer && part.Kind is MemoryKind.Fragmentation or MemoryKind.Fork)
            || (isUsedNearer && server.CountsOnlyData && part.Kind == MemoryKind.Other);

        // Large data is normal and large buffers are not, so those outrank a smaller part that grows.
        bool IsBloated(MemoryCause part) => part.Kind == MemoryKind.ClientBuffers && 4 * part.Bytes >= (maxMemory ?? server.ResidentLimit);

        var isCalm = 2 * now.Used < (maxMemory ?? server.ResidentLimit) && !(2 * now.Resident > server.ResidentLimit);
        var ranked = parts.Select(part => part with { Harmless = isCalm && part is { BytesPerSecond: null, Kind: not MemoryKind.BigKey } })
            .OrderBy(ComesLast).ThenByDescending(IsBloated).ThenByDescending(part => part.BytesPerSecond)
            .ThenByDescending(part => part.Bytes);
        TimeSpan? Left(long? limit, Func<Reading, double> size) => windows.Min(window => TrendOf(window, size)?.Until(limit - size(now)));
        TimeSpan?[] left = [Left(maxMemory, reading => reading.Used), Left(server.ResidentLimit, reading => reading.Resident)];
        return new MemoryExplanation(now.Used, Known(now.Resident), maxMemory, server.Stated, [.. ranked])
        {
            FullAt = now.At + left.Min(),
        };
    }

    // A sampled size can dip while it grows. Since the growth began, its gain has outrun that noise. Null for a small share.
    private double? ShareOfGrowth(MemoryCause part, Reading now)
    {
        if (beforeGrowth is not { } before || !part.MoveHelps)
        {
            return null;
        }

        var (own, all) = (SizeOf(part, now) - SizeOf(part, before), Data(now) - Data(before));
        return all >= ShareOfData * Data(now) && own >= ShareOfGain * all ? Math.Min(1, own / all) : null;
    }

    private static double SizeOf(MemoryCause part, Reading reading) =>
        reading.Parts.Find(known => (known.Kind, known.Name) == (part.Kind, part.Name))?.Bytes ?? 0;

    private static double Data(Reading reading) => reading.Parts.Where(known => known.MoveHelps).Sum(known => known.Bytes);

    // The backlog fills once, up to its size.
    private static bool IsBacklog(MemoryCause part, MemoryReading server) =>
        part.Kind == MemoryKind.Replication && part.Bytes < LeastGainBytes + server.Backlog;

    // A prefix also gains while more of its slots are sampled. Only in a full cache can it grow at the cost of other keys.
    private static double? RateOf(Reading[] window, MemoryCause part, bool isFull)
    {
        double Size(Reading reading) => SizeOf(part, reading);
        var gain = Size(window[^1]) - Size(window[0]);
        var leads = RateOf(window, Data) is not null && gain >= ShareOfGain * (Data(window[^1]) - Data(window[0]));
        var isReal = isFull || Data(window[^1]) - Data(window[0]) >= gain / 2;
        return !part.MoveHelps || leads || (isReal && gain >= ShareOfData * Data(window[^1])) ? RateOf(window, Size) : null;
    }

    private static double? RateOf(Reading[] window, Func<Reading, double> size) => TrendOf(window, size)?.PerSecond;

    private static Trend? TrendOf(Reading[] window, Func<Reading, double> size) =>
        size(window[^1]) - size(window[0]) >= Math.Max(LeastGainBytes, LeastShare * window[^1].Used)
            ? Trend.Of([.. window.Select(reading => (reading.At, size(reading)))]) : null;

    private sealed record Reading(long Poll, DateTimeOffset At, long Used, long Resident, List<MemoryCause> Parts);
}
