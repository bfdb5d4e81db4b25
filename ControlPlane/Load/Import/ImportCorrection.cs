using System.Globalization;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>Decides how an import is scaled to agree with measured load. Pure. A series is cluster millicores by Unix second.</summary>
internal static class ImportCorrection
{
    /// <summary>A cluster below this serves little more than health checks, and says nothing about the volume of a log.</summary>
    public const double IdleMillicores = 2;

    private const double PriceTolerance = 1.12;
    private const double VolumeTolerance = 2;
    private const double ExplainedWithin = 1.3;

    /// <summary>A log below this share of its mean is idle. A ratio to almost nothing would inflate its peaks without limit.</summary>
    private const double IdleShare = 0.05;

    private const int DaySeconds = 24 * 3600;
    private const int NearSeconds = 15 * 60;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(2);

    /// <summary>Whether the pause after the last correction is over. It doubles, because each correction rereads the history.</summary>
    public static bool IsDue(SourceScale scale, DateTimeOffset now) =>
        scale.Corrections == 0 || now - scale.CorrectedAt >= FirstPause * Math.Pow(2, Math.Min(scale.Corrections - 1, 20));

    /// <summary>The median cost since the last correction; null if too little was measured, as just after a restart.</summary>
    public static (double Read, double Write, double Follow)? TypicalCost(SourceScale scale, IEnumerable<CostSample> samples)
    {
        var costs = samples.Where(sample => sample.At > scale.CorrectedAt).Select(sample => sample.Cost)
            .OrderBy(cost => cost.Read + cost.Write).ToList();

        // A later correction stands for longer, so it needs more evidence.
        return costs.Count < Math.Max(1, scale.Corrections - 2) ? null : costs[(costs.Count - 1) / 2];
    }

    /// <summary>Returns the scale at the measured cost of requests, or the same scale if it is close enough.</summary>
    /// <param name="cost">Microseconds per request.</param>
    /// <param name="loadRatio">See <see cref="LoadRatio"/>.</param>
    public static SourceScale Reprice(
        SourceScale scale, RequestTotals stored, (double Read, double Write, double Follow) cost, double? loadRatio = null)
    {
        var unbounded = ((stored.Reads * cost.Read) + (stored.Writes * cost.Write)) / 1000 / stored.Cpu;
        var price = unbounded;

        // A price that explains the measured load by itself shows that the volume only made up for a wrong one.
        if (scale.Volume != 1 && loadRatio * scale.Volume is { } whole && Distance(unbounded / scale.Price / whole) <= ExplainedWithin)
        {
            (scale, loadRatio) = (scale with { Volume = 1 }, whole);
        }

        // Fewer requests cost more each, so a price must not take the import away from the measured CPU, nor past it.
        if (loadRatio is { } ratio && Math.Min(Distance(ratio), Distance(unbounded / scale.Price / ratio)) <= VolumeTolerance)
        {
            price = Math.Clamp(price, scale.Price * Math.Min(1, ratio), scale.Price * Math.Max(1, ratio));
        }

        if (!double.IsFinite(price) || price <= 0 || Distance(price / scale.Price) <= PriceTolerance)
        {
            return scale;
        }

        var followerPrice = stored is { Writes: > 0, FollowerCpu: > 0 } ? stored.Writes * cost.Follow / 1000 / stored.FollowerCpu : 1;
        return scale with { Price = price, FollowerPrice = followerPrice * (price / unbounded) };
    }

    /// <summary>The median of measured over imported load at the same time of day; null if nothing is comparable.</summary>
    public static double? LoadRatio(IReadOnlyDictionary<long, double> imported, IReadOnlyDictionary<long, double> measured) =>
        Compare(imported, measured) is (not null, var ratio) ? ratio : null;

    /// <summary>Returns the volume factor that fits the measured load. It prefers 1, then the current factor.</summary>
    /// <param name="unscaled">The imported load at its corrected price.</param>
    /// <param name="scaled">The same with the current volume factors.</param>
    public static double Rescale(
        double volume, IReadOnlyDictionary<long, double> unscaled, IReadOnlyDictionary<long, double> scaled,
        IReadOnlyDictionary<long, double> measured)
    {
        var (miss, ratio) = Compare(scaled, measured);
        if (volume != 1 && Compare(unscaled, measured).Miss <= Math.Min(VolumeTolerance, miss ?? 1))
        {
            return 1;
        }

        return miss > VolumeTolerance ? volume * ratio : volume;
    }

    /// <summary>The warnings that an import with this scale shows.</summary>
    public static IEnumerable<string> Warnings(SourceScale scale)
    {
        if (Distance(scale.Price) > 1.01)
        {
            yield return $"the log's CPU load is scaled by {Text(scale.Price)} to match the measured cost of a request.";
        }

        if (scale.Volume != 1)
        {
            yield return $"the log's volume is scaled by {Text(scale.Volume)} to match the measured load; "
                + "check that the log is complete and from this cluster.";
        }
    }

    /// <summary>
    /// Miss is the median factor, at least 1, by which measured load is outside the import's range at its time of day; null if nothing
    /// is comparable. Ratio is the median of measured over imported load.
    /// </summary>
    private static (double? Miss, double Ratio) Compare(
        IReadOnlyDictionary<long, double> imported, IReadOnlyDictionary<long, double> measured)
    {
        var idle = imported.Count == 0 ? 0 : IdleShare * imported.Values.Average();
        List<double> misses = [], ratios = [];
        foreach (var (at, load) in measured.Where(m => m.Value >= IdleMillicores))
        {
            var near = imported.Where(i => IsNear(i.Key, at)).Select(i => i.Value).Order().ToList();
            if (near.Count > 0 && near[near.Count / 2] is var typical && typical > idle)
            {
                misses.Add(load / Math.Clamp(load, near[0], near[^1]));
                ratios.Add(load / typical);
            }
        }

        return misses.Count == 0 ? (null, 1) : (Distance(CautiousMedian(misses)), CautiousMedian(ratios));
    }

    private static bool IsNear(long first, long second) =>
        Math.Abs(first - second) % DaySeconds is <= NearSeconds or >= DaySeconds - NearSeconds;

    // Between two middle values it is as close to 1 as they allow, so that a correction needs a majority.
    private static double CautiousMedian(List<double> factors)
    {
        factors.Sort();
        return Math.Clamp(1, factors[(factors.Count - 1) / 2], factors[factors.Count / 2]);
    }

    private static double Distance(double factor) => Math.Max(factor, 1 / factor);

    private static string Text(double factor) => factor.ToString(factor >= 100 ? "0" : "G3", CultureInfo.InvariantCulture);
}
