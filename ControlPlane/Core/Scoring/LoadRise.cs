namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Compares the measured load with that of some minutes ago, and with the median of the last hour.</summary>
internal static class LoadRise
{
    /// <summary>The least factor that is a rise.</summary>
    private const double MinRise = 1.15;

    /// <summary>A segment has changed if its load has doubled or fallen to a third, by at least this share of its node's load.</summary>
    private const double ChangedShare = 0.01;

    /// <summary>The share of a saturated node's load that new hot segments need to explain the saturation.</summary>
    private const double MinRisenShare = 0.15;

    private const double MaxDemandFactor = 3;

    /// <summary>
    /// Demand ÷ served load of a node that a few segments have saturated. The others are throttled along with them, so their fall shows
    /// how much is not served. Null if too few are left to show it. The lower estimate counts, since a baseline may hold a past surge.
    /// </summary>
    public static double? DemandFactor(MeasuredLoad measured, int[] segments) =>
        Baselines(measured).Min(baseline => DemandFactor(measured, baseline, segments));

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
