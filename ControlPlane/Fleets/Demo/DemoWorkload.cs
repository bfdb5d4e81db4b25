using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// The demo's load in millicores: a shop on every segment, one hot key, a dinner rush that stays within the limits, and a ticket sale
/// that opens at the same minute every day. Pure.
/// </summary>
internal sealed class DemoWorkload
{
    /// <summary>Enough that each is well below the threshold, and few enough for a plan that fits on a screen.</summary>
    private const int HotSegments = 12;

    // As shares of the background load.
    private const double HotKeyShare = 0.15;
    private const double DinnerShare = 0.17;

    private const double DinnerAfterHours = 15;

    private readonly DemoOptions options;
    private readonly DateTimeOffset opening;
    private readonly DemoShops shops;
    private readonly int hotKey;
    private readonly double[] tickets;
    private readonly double[] pizza;

    /// <param name="opening">When one day's sale opens.</param>
    public DemoWorkload(ShardMap map, DateTimeOffset opening, DemoOptions options)
    {
        (this.options, this.opening, hotKey) = (options, opening, HotKeySegmentOf(map));
        Noise = new SeededNoise(options.Seed);
        shops = new DemoShops(map.SegmentCount, Noise);
        var hot = HotSegmentsOf(map);
        (tickets, pizza) = (Shares(map.SegmentCount, hot[0]), Shares(map.SegmentCount, hot[1]));
    }

    public SeededNoise Noise { get; }

    /// <summary>The ticket and pizza shops take a shard's last segments, since its first ones form the co-access groups.</summary>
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

    /// <summary>The requests per second of each segment that cause the load, within the configured caps.</summary>
    /// <param name="microsOf">The cost of one request to a segment.</param>
    public double[] Rates(DateTimeOffset at, Func<int, double> microsOf)
    {
        var hours = (at - opening).TotalHours;
        var (sale, dinner) = (Sale(hours), Dinner(hours - DinnerAfterHours));
        var rates = shops.Shares(hours);
        for (var i = 0; i < rates.Length; i++)
        {
            var background = ((1 - HotKeyShare) * rates[i]) + (dinner * pizza[i]) + (i == hotKey ? HotKeyShare : 0);
            var perMillicore = 1000 / microsOf(i);
            rates[i] = (background * Math.Min(options.BaseOpsPerSecond, options.BaseMillicores * perMillicore))
                + (sale * tickets[i] * Math.Min(options.MaxBandOpsPerSecond, options.BandMillicores * perMillicore));
        }

        return rates;
    }

    // It is at its height from the first minute, and fades after an hour and a half.
    private double Sale(double hours)
    {
        var day = Math.Floor(hours / 24);
        var height = 0.92 + (0.16 * Noise.Unit(-1, (long)day));
        return height * Math.Clamp((3 - (hours - (24 * day))) / 1.5, 0, 1);
    }

    private double Dinner(double hours)
    {
        var day = Math.Round(hours / 24);
        var late = hours - (24 * day) - (Noise.Unit(-2, (long)day) - 0.5);
        return DinnerShare * (0.6 + (0.5 * Noise.Unit(-3, (long)day))) * Math.Exp(-late * late / 3);
    }

    private double[] Shares(int segments, int[] hot)
    {
        var weights = hot.ToDictionary(segment => segment, segment => 0.7 + (0.6 * Noise.Unit(segment, -1)));
        var (sum, elsewhere) = (weights.Values.Sum(), options.HeatElsewhere / (segments - hot.Length));
        return [.. Enumerable.Range(0, segments).Select(i => weights.TryGetValue(i, out var own)
            ? (1 - options.HeatElsewhere) * own / sum : elsewhere)];
    }
}
