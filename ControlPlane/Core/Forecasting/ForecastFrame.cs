namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>A forecast: the mean and quantiles for each step and segment. Arrays are [step][segment].</summary>
/// <param name="Starts">Step k covers [Starts[k], Starts[k] + Spans[k]): 12 steps of 5 min, then 23 steps of 1 h.</param>
/// <param name="Models">Name of the model chosen for each segment.</param>
/// <param name="Errors">Recent error of that model relative to the seasonal naive baseline (below 1 is better); NaN if unknown.</param>
internal sealed record ForecastFrame(
    DateTimeOffset MadeAt, LoadMetric Metric, IReadOnlyList<DateTimeOffset> Starts, IReadOnlyList<TimeSpan> Spans,
    IReadOnlyList<float[]> Mean, IReadOnlyList<float[]> Q10, IReadOnlyList<float[]> Q50, IReadOnlyList<float[]> Q90, IReadOnlyList<string> Models, float[] Errors)
{
    /// <summary>Further quantiles; empty in forecasts of older versions.</summary>
    public IReadOnlyList<float[]> Q05 { get; init; } = [];

    /// <inheritdoc cref="Q05"/>
    public IReadOnlyList<float[]> Q25 { get; init; } = [];

    /// <inheritdoc cref="Q05"/>
    public IReadOnlyList<float[]> Q75 { get; init; } = [];

    /// <inheritdoc cref="Q05"/>
    public IReadOnlyList<float[]> Q95 { get; init; } = [];

    /// <summary>Everything that is in the metric's unit (mean and quantiles), each step changed by <paramref name="change"/>.</summary>
    public ForecastFrame With(Func<float[], float[]> change) => WithAll(columns => [.. columns.Select(change)]);

    /// <summary>The same, with all steps changed at once.</summary>
    public ForecastFrame WithAll(Func<IReadOnlyList<float[]>, IReadOnlyList<float[]>> change)
    {
        return this with
        {
            Mean = change(Mean), Q05 = change(Q05), Q10 = change(Q10), Q25 = change(Q25),
            Q50 = change(Q50), Q75 = change(Q75), Q90 = change(Q90), Q95 = change(Q95),
        };
    }
}
