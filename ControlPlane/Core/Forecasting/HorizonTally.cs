using ShardConsole.ControlPlane.Core.Forecasting.Combining;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>Sums the <see cref="HorizonQuality"/> of one grid horizon over segments, one at a time.</summary>
internal sealed class HorizonTally(int g, StreamOptions options)
{
    private readonly List<JudgedErrors> judged = [];
    private readonly int[] running = Experts.Running(options);
    private readonly ExpertWeights weigher = new(options);
    private readonly BandCoverage coverage = new(g);
    private readonly double[] weights = new double[Experts.Count];
    private readonly double[] sums = new double[Experts.Count];
    private readonly double[] errors = new double[Experts.Count];
    private readonly double[] baselineErrors = new double[Experts.Count];

    /// <param name="isSampled">Whether the segment counts for the coverage, see <see cref="BandCoverage.Every"/>.</param>
    public void Add(SeriesState state, bool isSampled)
    {
        if (isSampled)
        {
            coverage.Add(state);
        }

        var errorsOf = JudgedErrors.Of(state, g);
        if (!errorsOf.IsKnown)
        {
            return;
        }

        judged.Add(errorsOf);
        weigher.Fill(state, g, weights);
        foreach (var e in running)
        {
            var at = (g * Experts.Judged) + e;
            sums[e] += weights[e];
            if (state.ErrorCount[at] >= 1)
            {
                errors[e] += JudgedErrors.Mean(state, at);
                baselineErrors[e] += errorsOf.Yardstick;
            }
        }
    }

    public HorizonQuality Result(int leadMinutes)
    {
        var all = Enumerable.Range(0, Experts.Count).ToArray();
        return new HorizonQuality(
            leadMinutes, judged.Select(j => j.Own).DefaultIfEmpty().Average(), judged.Select(j => j.Yardstick).DefaultIfEmpty().Average(),
            JudgedErrors.Skill(judged),
            all.Where(e => sums[e] > 0).ToDictionary(e => Experts.Names[e], e => sums[e] / judged.Count),
            all.Where(e => baselineErrors[e] > 0).ToDictionary(e => Experts.Names[e], e => 1 - (errors[e] / baselineErrors[e])),
            coverage.Shares);
    }
}
