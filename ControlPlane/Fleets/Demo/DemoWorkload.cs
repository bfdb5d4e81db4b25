using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// The demo's load in millicores: a background on all segments, one hot key, and two daily peaks on a few segments of two shards that
/// different nodes lead. Pure.
/// </summary>
internal sealed class DemoWorkload
{
    /// <summary>Enough that each is well below the threshold, and few enough for a plan that fits on a screen.</summary>
    private const int HotSegments = 12;

    /// <summary>Of the background load. It makes the key hot, and leaves its shard well below the threshold.</summary>
    private const double HotKeyShare = 0.25;

    private readonly DemoOptions options;
    private readonly int segments;
    private readonly int hotKey;
    private readonly DateTimeOffset origin;
    private readonly double[][] heat;
    private readonly DemoProfile background;
    private readonly DemoProfile peaks;

    public DemoWorkload(ShardMap map, DateTimeOffset origin, DemoOptions options)
    {
        (this.options, this.origin, segments, hotKey) = (options, origin, map.SegmentCount, HotKeySegmentOf(map));
        heat = Array.ConvertAll(HotSegmentsOf(map), Heat);
        background = Profile(options.BaseMillicores, 0);
        peaks = Profile(0, options.BandMillicores);
    }

    /// <summary>The segments of each daily peak: a shard's last ones, since its first ones form the co-access groups.</summary>
    public static int[][] HotSegmentsOf(ShardMap map)
    {
        int[] Last(ShardInfo shard) =>
            [.. Enumerable.Range(0, map.SegmentCount).Where(i => map.Owners[i] == shard.Id).TakeLast(HotSegments)];

        var bySize = map.Shards.OrderByDescending(s => map.Owners.Count(o => o == s.Id)).ThenBy(s => s.Id).ToList();
        return [Last(bySize[0]), Last(bySize.Find(s => s.PreferredLeader != bySize[0].PreferredLeader) ?? bySize[^1])];
    }

    /// <summary>The hot key's segment: on a node without a daily peak, if there is one.</summary>
    public static int HotKeySegmentOf(ShardMap map)
    {
        NodeId LeaderOf(int segment) => map.Find(map.Owners[segment])!.PreferredLeader;

        var peaking = HotSegmentsOf(map).SelectMany(hot => hot).ToList();
        var busy = peaking.Select(LeaderOf).ToHashSet();
        return Enumerable.Range(0, map.SegmentCount).Except(peaking).MaxBy(segment => (!busy.Contains(LeaderOf(segment)), segment));
    }

    /// <summary>The whole load as requests per second, if each costs <paramref name="micros"/>.</summary>
    public DemoProfile InRequests(double micros) => Profile(BaseRate(micros), PeakRate(micros));

    /// <summary>The requests per second of each segment that cause the load, within the configured caps.</summary>
    /// <param name="microsOf">The cost of one request to a segment.</param>
    public double[] Rates(DateTimeOffset at, Func<int, double> microsOf)
    {
        var (rates, hot) = (background.Rates(at), peaks.Rates(at));
        for (var i = 0; i < rates.Length; i++)
        {
            var micros = microsOf(i);
            rates[i] = (rates[i] / options.BaseMillicores * BaseRate(micros)) + (hot[i] / options.BandMillicores * PeakRate(micros));
        }

        return rates;
    }

    private double BaseRate(double micros) => Math.Min(options.BaseOpsPerSecond, options.BaseMillicores * 1000 / micros);

    private double PeakRate(double micros) => Math.Min(options.MaxBandOpsPerSecond, options.BandMillicores * 1000 / micros);

    // The peak has to be as high on a Sunday as on any day.
    private DemoProfile Profile(double baseLoad, double peakLoad) =>
        new(segments, origin, baseLoad, peakLoad, options.Seed, heat)
        {
            BandWidth = double.PositiveInfinity,
            BandOnWeekends = 1,
            HotKey = (hotKey, HotKeyShare),
        };

    private double[] Heat(int[] hot) =>
    [
        .. Enumerable.Range(0, segments).Select(i =>
            hot.Contains(i) ? (1 - options.HeatElsewhere) / hot.Length : options.HeatElsewhere / (segments - hot.Length)),
    ];
}
