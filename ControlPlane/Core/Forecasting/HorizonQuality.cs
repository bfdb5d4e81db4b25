using ShardConsole.ControlPlane.Core.Forecasting.Combining;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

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
    int LeadMinutes, double MeanError, double YardstickError, double Skill, IReadOnlyDictionary<string, double> Weights, IReadOnlyDictionary<string, double> ExpertSkills, IReadOnlyList<double> Coverage)
{
    /// <summary>Sums a grid horizon over the segments.</summary>
    public static HorizonQuality Of(int leadMinutes, int g, IReadOnlyList<SeriesState> states, StreamOptions options)
    {
        var judged = new List<JudgedErrors>();
        var (weigher, weights, sums) = (new ExpertWeights(options), new double[Experts.Count], new double[Experts.Count]);
        var (errors, yardsticks) = (new double[Experts.Count], new double[Experts.Count]);
        foreach (var state in states)
        {
            var at = g * Experts.Judged;
            var errorsOf = JudgedErrors.Of(state, g);
            if (!errorsOf.IsKnown)
            {
                continue;
            }

            judged.Add(errorsOf);
            weigher.Fill(state, g, weights);
            for (var e = 0; e < Experts.Count; e++)
            {
                sums[e] += weights[e];
                if (state.ErrorCount[at + e] >= 1)
                {
                    errors[e] += JudgedErrors.Mean(state, at + e);
                    yardsticks[e] += errorsOf.Yardstick;
                }
            }
        }

        var all = Enumerable.Range(0, Experts.Count).ToArray();
        return new HorizonQuality(
            leadMinutes, judged.Select(j => j.Own).DefaultIfEmpty().Average(), judged.Select(j => j.Yardstick).DefaultIfEmpty().Average(), JudgedErrors.Skill(judged),
            all.Where(e => sums[e] > 0).ToDictionary(e => Experts.Names[e], e => sums[e] / judged.Count),
            all.Where(e => yardsticks[e] > 0).ToDictionary(e => Experts.Names[e], e => 1 - (errors[e] / yardsticks[e])),
            BandCoverage.Of(g, states));
    }
}
