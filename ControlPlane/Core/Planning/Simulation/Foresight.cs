using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>Perfect foresight: a forecast made from what will come. Each step holds its largest load, so no peak hides in an hour's mean.</summary>
internal static class Foresight
{
    /// <summary>What will come, as a forecast that is certain.</summary>
    public static PaperForecast Of(PaperLoads loads, DateTimeOffset now) => new(Of(loads, LoadRole.Lead, now), Of(loads, LoadRole.Follow, now));

    /// <summary>The same for one run, made anew every five minutes, as forecasts are: steering asks each minute. Moments may only go forward.</summary>
    public static Func<PaperMoment, PaperForecast?> Along(PaperLoads loads)
    {
        PaperForecast? newest = null;
        return moment => moment.Now - newest?.Cpu.Frame.MadeAt < ForecastInput.Bucket ? newest : newest = Of(loads, moment.Now);
    }

    private static ForecastResult Of(PaperLoads loads, LoadRole role, DateTimeOffset now)
    {
        var (starts, spans) = (ForecastSteps.Starts(now), ForecastSteps.Spans());
        var segments = loads.Lead[0].Length;
        float[][] peaks = [.. starts.Select((start, k) => loads.Peaks(role, start, start + spans[k], segments))];
        float[][] none = [.. starts.Select(_ => new float[segments])];
        var frame = new ForecastFrame(
            now, role == LoadRole.Lead ? LoadMetric.Cpu : LoadMetric.FollowerCpu, starts, spans, peaks, peaks, peaks, peaks,
            [.. Enumerable.Repeat("what came", segments)], new float[segments]);
        var coverage = new float[segments];
        Array.Fill(coverage, 1f);
        return new ForecastResult(frame, new ForecastRisk(none, []), new ForecastSkill(1, 1), coverage, 28);
    }
}
