namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>A forecast carries on the load of its last buckets. If that load came and went, it is no peak that may still be late.</summary>
internal static class EndedLoad
{
    /// <summary>Half an hour. A peak that was seen earlier may be due again.</summary>
    private const int RecentBuckets = 6;

    /// <summary>Loads within this factor of each other count as the same.</summary>
    private const double Same = 1.12;

    /// <summary>Lowers the forecast of some segments to their measured load, if it only repeats a rise that has ended.</summary>
    /// <param name="minRise">The least factor by which their load has to have fallen.</param>
    public static void MaybeForget(LoadField field, MeasuredLoad measured, int[] segments, double minRise)
    {
        var buckets = measured.RecentCpu.Select(column => segments.Sum(segment => (double)column.ElementAtOrDefault(segment)))
            .Where(double.IsFinite).ToList();
        if (buckets.Count == 0 || Array.Exists(segments, s => measured.IsSaturated(s) || measured.Of(LoadRole.Lead, s) is null))
        {
            return;
        }

        // The lowest bucket keeps an outage from passing for the end of the usual load.
        var level = Math.Max(buckets.Min(), Math.Max(segments.Sum(s => measured.Cpu[s]), segments.Sum(measured.Present)));
        var highest = buckets.TakeLast(RecentBuckets).Max();
        if (highest <= minRise * level)
        {
            return;
        }

        var forecast = LoadSum.Of(field, LoadRole.Lead, segments);
        var wasSaturated = Array.Exists(segments, segment => measured.RecentlySaturated.ElementAtOrDefault(segment));
        var ceiling = Same * highest * (wasSaturated ? Saturation.DemandFactor : 1);
        var excess = forecast.Mean(0) - level;
        for (var step = 0; step < field.StepCount && forecast.Mean(step) > Same * level && forecast.Mean(step) <= ceiling; step++)
        {
            var factor = Math.Max(level, forecast.Mean(step) - excess) / forecast.Mean(step);
            Array.ForEach(segments, segment => FieldEdits.Scale(field, segment, step, factor));
        }
    }
}
