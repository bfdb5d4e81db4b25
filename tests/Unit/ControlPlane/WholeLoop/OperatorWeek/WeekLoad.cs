using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek;

/// <summary>Additional load on some segments.</summary>
/// <param name="Millicores">The leaders' CPU for all of its segments together.</param>
internal sealed record Rise(DateTimeOffset From, DateTimeOffset To, IReadOnlyList<int> Segments, double Millicores, bool IsPredicted);

/// <summary>The load that clients offer, and a forecast that needs no training: it is exact but for the unpredicted rises.</summary>
/// <param name="usual">The leaders' CPU without a rise, in millicores for the whole cluster.</param>
internal sealed class WeekLoad(double usual)
{
    public double Usual => usual;

    public List<Rise> Rises { get; } = [];

    /// <summary>Requests per second of each segment.</summary>
    public double[] Rates(DateTimeOffset at) => Array.ConvertAll(
        Millicores(Rises.Where(rise => rise.From <= at && at < rise.To)), load => 1000.0 * load / SimulatedLoad.MicrosPerRequest(1));

    public ForecastResult[] Forecast(DateTimeOffset now)
    {
        var followerShare = (SimulatedLoad.MicrosPerRequest(2) / SimulatedLoad.MicrosPerRequest(1)) - 1;
        return [Forecast(now, LoadMetric.Cpu, 1), Forecast(now, LoadMetric.FollowerCpu, followerShare)];
    }

    private ForecastResult Forecast(DateTimeOffset now, LoadMetric metric, double share)
    {
        var madeAt = ForecastInput.Floor(now);
        var (starts, spans) = (ForecastSteps.Starts(madeAt), ForecastSteps.Spans());
        var steps = starts.Zip(spans, (start, span) => Millicores(Rises.Where(r => r.IsPredicted && r.From < start + span && start < r.To)))
            .ToList();
        float[][] Times(double factor) => [.. steps.Select(step => Array.ConvertAll(step, load => (float)(factor * share * load)))];

        var frame = new ForecastFrame(
            madeAt, metric, starts, spans, Times(1), Times(0.97), Times(1), Times(1.03),
            [.. Enumerable.Repeat("day profile", WeekShape.Segments)], new float[WeekShape.Segments]);
        float[] coverage = [.. Enumerable.Repeat(0.8f, WeekShape.Segments)];
        return new ForecastResult(frame, new ForecastRisk(Times(0.025), []), new ForecastSkill(0.5, 0.5), coverage, HistoryDays: 14);
    }

    private double[] Millicores(IEnumerable<Rise> rises)
    {
        var loads = Enumerable.Repeat(usual / WeekShape.Segments, WeekShape.Segments).ToArray();
        foreach (var rise in rises)
        {
            foreach (var segment in rise.Segments)
            {
                loads[segment] += rise.Millicores / rise.Segments.Count;
            }
        }

        return loads;
    }
}
