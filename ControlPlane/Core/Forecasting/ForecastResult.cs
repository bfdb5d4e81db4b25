namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>A forecast with what is needed to add it up.</summary>
/// <param name="Frame">What is kept and shown. A segment without any history has NaN everywhere and the model "none".</param>
/// <param name="Risk">Spread and what the segments' errors have in common.</param>
/// <param name="Skill">How much better than repeating yesterday.</param>
/// <param name="Coverage">Per segment: share of recent actual values that fell between q10 and q90 as they would have been issued (0.8 is promised); NaN unknown.</param>
/// <param name="HistoryDays">Days of history seen.</param>
internal sealed record ForecastResult(ForecastFrame Frame, ForecastRisk Risk, ForecastSkill Skill, float[] Coverage, double HistoryDays)
{
    /// <summary>Whether it is the forecast of CPU times a ratio per segment.</summary>
    public bool IsDerived { get; init; }

    /// <summary>
    /// The load to plan for in every five minutes of the day, [bucket][segment]: the mean, or a peak that may come. It is not stored, and
    /// empty in a derived forecast.
    /// </summary>
    public IReadOnlyList<float[]> Path { get; init; } = [];

    /// <summary>The same without the peaks that may or may not come; empty if <see cref="Path"/> has none.</summary>
    public IReadOnlyList<float[]> MeanPath { get; init; } = [];

    /// <summary>Each segment's <see cref="SegmentForecast.Usual"/>. It is empty whenever <see cref="Path"/> is.</summary>
    public IReadOnlyList<float> Usual { get; init; } = [];

    /// <summary>The share of <see cref="MeanPath"/> that earlier forecasts did not have; empty if nothing is known against it.</summary>
    public IReadOnlyList<float[]> Unsettled { get; init; } = [];

    public float UnsettledAt(int bucket, int segment) => Unsettled.Count > 0 ? Unsettled[bucket][segment] : 0;
}

/// <summary>
/// The error of a forecast, so that sums of segments can be judged: error = Σ loading × factor + own part, the factors and own parts
/// independent with unit variance and variance Sd² − Σ loading². Arrays are [step][segment], in the metric's unit.
/// </summary>
/// <param name="Sd">Standard deviation of the whole error.</param>
/// <param name="Loadings">[factor][step][segment].</param>
internal sealed record ForecastRisk(IReadOnlyList<float[]> Sd, IReadOnlyList<IReadOnlyList<float[]>> Loadings)
{
    /// <summary>Per step: by how much of its standard deviation the upper quantile of a sum is judged, see <see cref="UpperSpread"/>; empty: by all of it.</summary>
    public IReadOnlyList<double> Upper { get; init; } = [];
}

/// <summary>1 − error ÷ error of repeating yesterday, over all segments; 0 or below: no better. NaN while too little was scored.</summary>
/// <param name="HourAhead">Of the 5 minutes that end one hour ahead.</param>
/// <param name="DayAhead">Of the hour that ends 23 hours ahead.</param>
internal sealed record ForecastSkill(double HourAhead, double DayAhead);
