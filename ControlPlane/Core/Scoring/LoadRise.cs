namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Compares the measured load with that of some minutes ago, and with the median of the last hour.</summary>
internal static class LoadRise
{
    /// <summary>The least factor on the cluster's load that is a rise.</summary>
    public const double MinRise = 1.15;

    /// <summary>A rise is not even if one node has more than this share of it. A light load may double by chance.</summary>
    private const double MaxNodeShare = 0.75;

    /// <summary>A rise is even if this share of the earlier load takes part in it.</summary>
    private const double EvenShare = 0.7;

    /// <summary>Light segments are pooled up to this share of the load, since a few seconds of their requests are mostly noise.</summary>
    private const double PoolShare = 0.02;

    /// <summary>A load of this share that has ended is enough to hide the rise of its pool.</summary>
    private const double EndedShare = PoolShare / 8;

    /// <summary>A segment has changed if its load has doubled or fallen to a third, by at least this share of its node's load.</summary>
    private const double ChangedShare = 0.01;

    /// <summary>The share of a saturated node's load that new hot segments need to explain the saturation.</summary>
    private const double MinRisenShare = 0.15;

    private const double MaxDemandFactor = 3;

    /// <summary>Whether the load has risen on most keys and most nodes alike.</summary>
    /// <param name="nodes">The segments that each node leads.</param>
    public static bool IsEven(MeasuredLoad measured, IReadOnlyList<int[]> nodes) =>
        Baselines(measured).Any(baseline => IsEven(measured, WithoutEndedLoad(measured, baseline), nodes));

    /// <summary>
    /// Demand ÷ served load of a node that a few segments have saturated. The others are throttled along with them, so their fall shows
    /// how much is not served. Null if too few are left to show it.
    /// </summary>
    public static double? DemandFactor(MeasuredLoad measured, int[] segments) =>
        Baselines(measured).Select(baseline => DemandFactor(measured, baseline, segments)).FirstOrDefault(factor => factor is not null);

    private static IEnumerable<float[]> Baselines(MeasuredLoad measured)
    {
        float[] Known(Func<int, float> earlier) =>
            [.. measured.Cpu.Select((_, s) => earlier(s) is >= 0 and var load ? load : (float)measured.Present(s))];
        if (measured.Window is { } window)
        {
            yield return Known(segment => window.Earlier[segment]);
        }

        yield return Known(segment => measured.LastHour(segment).Median);
    }

    // Hot keys that have cooled since would hide a rise of all the others.
    private static float[] WithoutEndedLoad(MeasuredLoad measured, float[] baseline)
    {
        var large = EndedShare * baseline.Sum();
        bool HasEnded(float before, double now) => before - now > large && MaxDemandFactor * now < before;
        return [.. baseline.Select((before, s) => HasEnded(before, measured.Present(s)) ? (float)measured.Present(s) : before)];
    }

    private static bool IsEven(MeasuredLoad measured, float[] baseline, IReadOnlyList<int[]> nodes)
    {
        var total = baseline.Sum();
        var factor = Enumerable.Range(0, baseline.Length).Sum(measured.Present) / total;
        if (!double.IsFinite(factor) || factor < MinRise)
        {
            return false;
        }

        var halfway = (1 + factor) / 2;
        double before = 0, now = 0, risen = 0;
        for (var segment = 0; segment < baseline.Length; segment++)
        {
            (before, now) = (before + baseline[segment], now + measured.Present(segment));
            if (before >= PoolShare * total)
            {
                risen += now >= halfway * before ? before : 0;
                (before, now) = (0, 0);
            }
        }

        var risenNodes = nodes.Count(led => led.Sum(measured.Present) > halfway * led.Sum(segment => baseline[segment]));
        var largest = nodes.Select(led => led.Sum(segment => measured.Present(segment) - baseline[segment])).DefaultIfEmpty().Max();
        var isShared = nodes.Count == 1 || largest <= MaxNodeShare * (factor - 1) * total;
        return risen >= EvenShare * total && 2 * risenNodes > nodes.Count && isShared;
    }

    private static double? DemandFactor(MeasuredLoad measured, float[] baseline, int[] segments)
    {
        double Now(int segment) => measured.Of(LoadRole.Lead, segment) ?? 0;
        var total = segments.Sum(Now);
        double risen = 0, steadyBefore = 0, steadyNow = 0;
        foreach (var segment in segments)
        {
            var (before, now) = (baseline[segment], Now(segment));
            var isLarge = Math.Abs(now - before) > ChangedShare * total;
            if (isLarge && now > 2 * before)
            {
                risen += now - before;
            }
            else if (!isLarge || MaxDemandFactor * now > before)
            {
                (steadyBefore, steadyNow) = (steadyBefore + before, steadyNow + now);
            }
        }

        var isWitnessed = 2 * steadyBefore > segments.Sum(segment => baseline[segment]) && steadyBefore >= MinRisenShare * total;
        if (risen < MinRisenShare * total || !isWitnessed || steadyNow > MinRise * steadyBefore)
        {
            return null;
        }

        return Math.Clamp(steadyBefore / steadyNow, 1, MaxDemandFactor);
    }
}
