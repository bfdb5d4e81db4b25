using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Reads what the forecaster has learnt. While a forecast is being made it tells what the last one left, or waits where that was not asked for yet.</summary>
internal interface IHorizonQueries
{
    /// <summary>The report of the fleet (null), or of some segments together; null before anything was learnt, for segments that there are not, and for a metric that is not learnt by itself but follows CPU.</summary>
    Task<HorizonReport?> HorizonsAsync(LoadMetric metric, IReadOnlyList<int>? segments, CancellationToken cancellation);

    /// <summary>What makes each of some segments hard to forecast, in words; empty where nothing can be told.</summary>
    Task<IReadOnlyList<string>> HabitsAsync(LoadMetric metric, IReadOnlyList<int> segments, CancellationToken cancellation);
}
