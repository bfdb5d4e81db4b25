using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Prediction.Forecasts;

/// <summary>When forecasts are due.</summary>
internal static class ForecastSchedule
{
    /// <summary>Real time that the nodes' last reports may take to arrive. A bucket is complete this long after its end.</summary>
    public static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Model time between two forecasts: exactly the configured interval, unless a fast clock would make that shorter than the minimum in
    /// real time. Then it is the minimum, rounded up to whole buckets.
    /// </summary>
    public static double IntervalMinutes(JobsOptions options, double clockFactor)
    {
        var (minimum, bucket) = (options.ForecastMinSeconds * clockFactor / 60, ForecastInput.Bucket.TotalMinutes);
        return options.ForecastMinutes >= minimum ? options.ForecastMinutes : bucket * Math.Ceiling(minimum / bucket);
    }

    /// <summary>The model time up to which the load has been reported.</summary>
    public static DateTimeOffset ReportedUntil(ModelClock clock) => clock.Ago(ReportDelay);
}
