using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.Bench;

/// <summary>
/// The product's forecasts of a cluster's segments, from the past alone. Neighbours that follow the same course are forecast once and weighted: forecasting takes most of the time.
/// </summary>
internal sealed class DecisionForecasts
{
    private readonly PaperForecaster forecaster;
    private readonly IReadOnlyList<float> weights;
    private PaperForecast? course;
    private PaperForecast newest;

    public DecisionForecasts(DecisionCluster cluster, DateTimeOffset from, TimeSpan every)
    {
        weights = cluster.Weights;
        forecaster = new PaperForecaster(cluster.Courses, from, every, int.MaxValue, default);
    }

    /// <summary>The newest forecast at a moment; moments may only go forward.</summary>
    public PaperForecast Of(DateTimeOffset now)
    {
        var made = forecaster.Of(now);
        if (course is not { } known || !ReferenceEquals(known.Cpu, made.Cpu))
        {
            (course, newest) = (made, Spread(made, weights));
        }

        return newest;
    }

    /// <summary>A forecast of courses as one of the segments.</summary>
    public static PaperForecast Spread(PaperForecast made, IReadOnlyList<float> weights) => new(Spread(made.Cpu, weights), made.FollowerCpu is { } follower ? Spread(follower, weights) : null);

    private static ForecastResult Spread(ForecastResult made, IReadOnlyList<float> weights)
    {
        float[] Weighted(float[] column) => [.. weights.Select((w, s) => w * column[s / DecisionCluster.Neighbours])];
        T[] Same<T>(IReadOnlyList<T> of) => [.. weights.Select((_, s) => of[s / DecisionCluster.Neighbours])];
        IReadOnlyList<float[]> All(IReadOnlyList<float[]> columns) => [.. columns.Select(Weighted)];
        var frame = made.Frame with
        {
            Mean = All(made.Frame.Mean), Q10 = All(made.Frame.Q10), Q50 = All(made.Frame.Q50), Q90 = All(made.Frame.Q90), Models = Same(made.Frame.Models), Errors = Same(made.Frame.Errors),
        };
        return made with { Frame = frame, Path = All(made.Path), Risk = RiskOf(made.Risk, weights, All), Coverage = Same(made.Coverage) };
    }

    // Neighbours err together, and what is added up takes a segment's own error to be independent: each gets as much of it as makes the error of all together right.
    private static ForecastRisk RiskOf(ForecastRisk made, IReadOnlyList<float> weights, Func<IReadOnlyList<float[]>, IReadOnlyList<float[]>> all)
    {
        float[] together = [.. weights.Chunk(DecisionCluster.Neighbours).SelectMany(n => n.Select(_ => n.Sum() * n.Sum() / n.Sum(w => w * w)))];
        var sd = made.Sd.Select((column, k) => weights.Select((w, s) =>
        {
            var course = s / DecisionCluster.Neighbours;
            var common = made.Loadings.Sum(f => f[k][course] * f[k][course]);
            return w * MathF.Sqrt(common + (together[s] * Math.Max(0, (column[course] * column[course]) - common)));
        }).ToArray()).ToArray();
        return new ForecastRisk(sd, [.. made.Loadings.Select(all)]) { Upper = made.Upper };
    }
}
