using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>Forecasts of what leading and following cost.</summary>
internal readonly record struct PaperForecast(ForecastResult Cpu, ForecastResult? FollowerCpu);

/// <summary>
/// The product's forecaster beside a paper run: learns each step of five minutes when it is over and never sees a later one. Moments may only go forward.
/// </summary>
internal sealed class PaperForecaster
{
    private readonly PaperLoads loads;
    private readonly TimeSpan every;
    private readonly SeriesPools pools;
    private readonly FleetForecaster fleet;
    private readonly CancellationToken cancellation;
    private readonly IReadOnlyList<FleetEvent> events;
    private readonly IReadOnlyList<float[]> quiet;
    private PaperForecast? newest;

    /// <summary>Learns what is over at <paramref name="from"/>.</summary>
    /// <param name="loads">Steps of five minutes; those before <paramref name="from"/> are the history.</param>
    /// <param name="every">Time between two forecasts, at least five minutes.</param>
    /// <param name="mostSeries">Segments above this number are forecast in pools, at least 2; see <see cref="SeriesPools"/>.</param>
    /// <param name="options">Of the forecaster, with the operator's zone; null: as they are by default, in UTC.</param>
    public PaperForecaster(PaperLoads loads, DateTimeOffset from, TimeSpan every, int mostSeries, CancellationToken cancellation, StreamOptions? options = null,
        IReadOnlyList<FleetEvent>? events = null)
    {
        if (loads.Step != ForecastInput.Bucket)
        {
            throw new ArgumentException($"The steps are {loads.Step.TotalMinutes} min; forecasts are made from steps of {ForecastInput.Bucket.TotalMinutes} min.");
        }

        (this.loads, this.every, this.cancellation) = (loads, every, cancellation);
        this.events = events ?? [];
        quiet = EventColumns.Quiet(loads.Lead, loads.Start, loads.Step, this.events);
        var past = Math.Clamp(loads.StepOf(from), 0, loads.Lead.Count);
        pools = new SeriesPools(loads, past, mostSeries);
        var columns = past == 0 ? [pools.Fold(Empty())] : quiet.Take(past).Select(pools.Fold).ToArray();
        fleet = FleetForecaster.Fit(ForecastInput.FromColumns(LoadMetric.Cpu, loads.Start + (loads.Step * past), columns), options ?? new StreamOptions(), cancellation);
    }

    /// <summary>Last skill an hour ahead; NaN before the first forecast.</summary>
    public double Skill => newest?.Cpu.Skill.HourAhead ?? double.NaN;

    /// <summary>The newest forecast at a moment.</summary>
    public PaperForecast Of(DateTimeOffset now)
    {
        if (newest is { } made && now - made.Cpu.Frame.MadeAt < every)
        {
            return made;
        }

        var known = Math.Min(loads.StepOf(now), loads.Lead.Count);
        var learnt = loads.StepOf(fleet.End);
        if (known > learnt)
        {
            fleet.Advance([.. Enumerable.Range(learnt, known - learnt).Select(i => pools.Fold(i < 0 ? Empty() : quiet[i]))], cancellation);
        }

        var day = Enumerable.Range(Math.Max(0, known - ForecastSteps.BucketsPerDay), Math.Min(known, ForecastSteps.BucketsPerDay)).ToArray();
        float[][] History(LoadRole role) => [.. Enumerable.Range(0, loads.Lead.Count == 0 ? 0 : loads.Lead[0].Length).Select(s => day.Select(i => (float)loads.Of(role, s, i)).ToArray())];
        var lead = History(LoadRole.Lead);
        var cpu = pools.Unfold(ForecastEngine.Run(fleet, LoadMetric.Cpu, [], cancellation), [.. lead.Select(h => h.Sum(v => (double)v))]);
        cpu = EventColumns.Announced(events, fleet.End, fleet.End.AddDays(1)).Aggregate(cpu, WithEvent);
        var follows = loads.Follow is not null || loads.FollowRatio > 0;
        newest = new PaperForecast(cpu, follows ? ForecastEngine.Derive(cpu, lead, LoadMetric.FollowerCpu, History(LoadRole.Follow)) : null);
        return newest.Value;
    }

    // After unfolding, because an event may concern only some segments of a pool.
    private static ForecastResult WithEvent(ForecastResult forecast, AnnouncedEvent announced)
    {
        var (frame, bucket) = (forecast.Frame, ForecastInput.Bucket);
        var segments = announced.Segments?.Select(segment => (int)segment.Value).ToHashSet();
        float[] Scale(float[] column, double factor) =>
            [.. column.Select((load, segment) => segments?.Contains(segment) == false ? load : (float)(factor * load))];
        IReadOnlyList<float[]> Steps(IReadOnlyList<float[]> columns) =>
            [.. columns.Select((column, k) => Scale(column, announced.FactorOf(frame.Starts[k], frame.Spans[k])))];
        return forecast with
        {
            Frame = frame.WithAll(Steps),
            Risk = forecast.Risk with { Sd = Steps(forecast.Risk.Sd), Loadings = [.. forecast.Risk.Loadings.Select(Steps)] },
            Path = [.. forecast.Path.Select((column, k) => Scale(column, announced.FactorOf(frame.Starts[0] + (k * bucket), bucket)))],
            MeanPath = [],
        };
    }

    private float[] Empty()
    {
        var column = new float[loads.Lead.Count == 0 ? 0 : loads.Lead[0].Length];
        Array.Fill(column, float.NaN);
        return column;
    }
}
