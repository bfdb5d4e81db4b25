using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Prediction.Forecasts;

/// <summary>What was learnt of a metric, and how: it holds only for a forecast that is made the same way.</summary>
/// <param name="Events">What was taken out of the load before it was learnt, and is to be put on top of the forecast.</param>
/// <param name="Model">The one expert whose errors make the bands; null: the combination's do.</param>
/// <param name="Sources">Version of the history's imports when it was learnt, see <see cref="HistoryStore.ReadSourcesVersion"/>.</param>
internal sealed record LearntState(FleetForecaster Fleet, LearntEvents Events, int? Model, long Sources);
