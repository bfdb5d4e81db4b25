using ShardConsole.ControlPlane.Core.Forecasting.Quality;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>Recent accuracy of the issued forecasts at one horizon, over all requested segments.</summary>
/// <remarks>See <see cref="JudgedErrors"/>.</remarks>
/// <param name="LeadMinutes">The horizon.</param>
/// <param name="MeanError">Mean absolute error of the ensemble, in the metric's unit.</param>
/// <param name="YardstickError">Mean absolute error of the previous-day baseline, over the same segments.</param>
/// <param name="Skill">1 − MeanError ÷ YardstickError; NaN while nothing can be compared.</param>
/// <param name="Weights">Each model's current mean weight in the ensemble. The weights sum to 1; empty until forecasts can be scored.</param>
/// <param name="ExpertSkills">Each model's own skill, over the segments where it was scored.</param>
/// <param name="Coverage">Observed coverage of the 50, 80 and 90 % intervals; NaN if unknown.</param>
internal sealed record HorizonQuality(
    int LeadMinutes, double MeanError, double YardstickError, double Skill, IReadOnlyDictionary<string, double> Weights, IReadOnlyDictionary<string, double> ExpertSkills, IReadOnlyList<double> Coverage);
