namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Tells a predicted overload from a mere risk. Pages, plans and incidents all ask it.</summary>
internal static class Likelihood
{
    /// <summary>A larger relative error is that of nearly idle hours, and says nothing about a peak.</summary>
    private const double MostUsualError = 0.25;

    /// <summary>From this relative error on, a load is bursty rather than steady.</summary>
    private const double BurstyError = 0.15;

    /// <summary>
    /// The first step in which the load exceeds the limit by its standard error, which is a chance of five in six; otherwise -1.
    /// A steady load needs only a part of its small error, since it stays near its peak until noise takes it over the limit.
    /// </summary>
    /// <param name="sum">Of the <see cref="Outlook.Likely"/> field.</param>
    /// <param name="isOverNow">The overload is measured, so its beginning is not in doubt.</param>
    public static int FirstOver(LoadSum sum, double limit, bool isOverNow)
    {
        var steps = Enumerable.Range(0, sum.Means.Length).Where(step => sum.Mean(step) > limit).ToList();
        if (steps.Count == 0 || (isOverNow && steps[0] == 0))
        {
            return steps.FirstOrDefault(-1);
        }

        // A burst's height is much less certain than the errors of the steps around it suggest. A step without any error is measured.
        var all = Enumerable.Range(0, sum.Means.Length);
        var usualError = Math.Min(MostUsualError, all.Sum(sum.ObservedSd) / all.Sum(sum.Mean));
        double Error(int step) => sum.Sd(step) > 0 ? Math.Max(sum.Sd(step), usualError * sum.Mean(step)) : 0;
        double Margin(int step) => Error(step) * Math.Min(1, Math.Pow(Error(step) / (BurstyError * sum.Mean(step)), 2));
        return steps.FirstOrDefault(step => sum.Mean(step) - Margin(step) > limit, -1);
    }

    /// <summary>The range of the load in the step of its likely peak.</summary>
    /// <param name="highestScore">The peak of the load score, which also covers peaks that may or may not come.</param>
    public static PeakRange RangeOf(LoadSum sum, int peak, double highestScore)
    {
        // The peak is no lower than a step that is more certain.
        var low = Enumerable.Range(0, sum.Means.Length).Where(step => sum.Mean(step) <= sum.Mean(peak))
            .Max(step => sum.Mean(step) - (LoadSum.Quantile90 * sum.Sd(step)));
        return new(Math.Max(0, low), Math.Max(sum.Mean(peak), highestScore));
    }
}

/// <summary>The range of a predicted peak: from its 10th percentile to its load score.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
internal sealed record PeakRange(double Low, double High)
{
    public PeakRange In(double unit) => new(Low / unit, High / unit);
}
