using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>A step of the outlook, and the five-minute buckets of the forecast that it covers.</summary>
/// <param name="First">The first bucket, counted from the forecast's origin. Buckets beyond a day repeat the day before.</param>
internal readonly record struct OutlookStep(DateTimeOffset Start, TimeSpan Span, int First, int Count)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>The factor on the spread. A repeated day has the independent errors of two days.</summary>
    public double Widening => First >= ForecastSteps.BucketsPerDay ? Math.Sqrt(2) : 1;

    /// <summary>
    /// The steps from now to the end of the horizon: five minutes each for at least an hour, then hours. The hours are those of the
    /// clock if the forecast has a path, so that a distant peak keeps its time from one forecast to the next.
    /// </summary>
    public static IReadOnlyList<OutlookStep> Of(ForecastResult forecast, DateTimeOffset now, TimeSpan horizon)
    {
        var origin = forecast.Frame.Starts[0];
        var hoursFrom = forecast.Path.Count > 0 ? NextWholeHour(ForecastInput.Floor(now) + Hour) : origin + Hour;
        var covered = origin.AddDays(1);
        var end = horizon <= covered - origin && covered < now + horizon ? covered : now + horizon;
        var steps = new List<OutlookStep>();
        for (var start = origin; start < end;)
        {
            var next = start + (start < hoursFrom ? ForecastInput.Bucket : Hour);
            var span = (next < end ? next : end) - start;
            if (next > now)
            {
                steps.Add(new(start, span, (int)((start - origin) / ForecastInput.Bucket), (int)Math.Ceiling(span / ForecastInput.Bucket)));
            }

            start = next;
        }

        return steps;
    }

    /// <summary>The step of a forecast's frame that contains a bucket.</summary>
    public static int FrameStepOf(int bucket) =>
        bucket % ForecastSteps.BucketsPerDay is var own && own < ForecastSteps.Fine
            ? own
            : ForecastSteps.Fine + (own / ForecastSteps.Fine) - 1;

    private static DateTimeOffset NextWholeHour(DateTimeOffset at) => at.AddTicks((Hour.Ticks - (at.UtcTicks % Hour.Ticks)) % Hour.Ticks);
}
