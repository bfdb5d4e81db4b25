using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Combining;

/// <summary>Weights of the experts at a horizon of the grid: a high negative power of the decayed mean absolute error of what each really issued.</summary>
internal sealed class ExpertWeights(StreamOptions options)
{
    /// <summary>Horizons that must fit into a first day's history for the learnt weights to count half.</summary>
    private const double IndependentErrors = 8;

    private readonly int[] members = [.. options.Ensemble];
    private readonly int[] running = Experts.Running(options);

    /// <summary>Fills the weights, which sum to 1. Before any expert can be judged the last value has all of it.</summary>
    public void Fill(SeriesState state, int g, Span<double> weights)
    {
        weights.Clear();
        if (options.Forced is { } forced)
        {
            weights[forced] = 1;
            return;
        }

        // The span holds each model's mean error first, or NaN.
        var best = double.MaxValue;
        foreach (var e in members)
        {
            var at = (g * Experts.Judged) + e;
            weights[e] = state.ErrorCount[at] > options.MinimumCount ? state.ErrorSum[at] / state.ErrorCount[at] : double.NaN;
            best = weights[e] < best ? weights[e] : best;
        }

        best = AssumeProfile(state, g, weights, best);
        var sum = 0.0;
        foreach (var e in members)
        {
            sum += weights[e] = WeightOf(weights[e], best);
        }

        var share = sum > 0 ? 1 / sum : 0;
        foreach (var e in members)
        {
            weights[e] *= share;
        }

        weights[Experts.Last] += sum > 0 ? 0 : 1;
        FavourCycle(state, g, weights);
    }

    /// <summary>The weighted mean of those forecasts that there are; the last value where there is none.</summary>
    public double Combine(ReadOnlySpan<double> weights, ReadOnlySpan<double> forecasts)
    {
        double total = 0, sum = 0;
        foreach (var e in running)
        {
            if (weights[e] > 0 && !double.IsNaN(forecasts[e]))
            {
                total += weights[e];
                sum += weights[e] * forecasts[e];
            }
        }

        return total > 0 ? Math.Max(0, sum / total) : forecasts[Experts.Last];
    }

    private static double WeightOf(double error, double best)
    {
        if (double.IsNaN(error) || best == 0)
        {
            return error == 0 ? 1 : 0;
        }

        var ratio = 1.02 * best / (error + (0.02 * best));
        var square = ratio * ratio;
        var fourth = square * square;
        return fourth * fourth * square;
    }

    // In the first day a far horizon has been judged on one or two independent errors, or on none. Repeating the cycles is safer there.
    private static void FavourCycle(SeriesState state, int g, Span<double> weights)
    {
        if (state.Cycles.Count == 0 || state.Length >= state.Cadence.Day)
        {
            return;
        }

        var evidence = state.Length / (IndependentErrors * state.Cadence.Grid[g]);
        var share = 1 / (1 + (evidence * evidence));
        foreach (ref var weight in weights)
        {
            weight *= 1 - share;
        }

        weights[Experts.Cycle] += share;
    }

    // In the second day yesterday's shape can be repeated before that was ever judged. Far ahead it is the better guess, near the last value is: 0.4 times the best
    // error from an eighth of a day on, 1.2 times at once. Of a series that waits to be learnt the profile is all there is.
    private static double AssumeProfile(SeriesState state, int g, Span<double> errors, double best)
    {
        var (d, h) = (state.Cadence.Day, state.Cadence.Grid[g]);
        if (double.IsNaN(errors[Experts.Profile]) && state.Length >= d)
        {
            errors[Experts.Profile] = best == double.MaxValue ? 1 : best * Math.Clamp(1.2 - (6.0 * h / d), 0.4, 1.2);
            best = Math.Min(best, errors[Experts.Profile]);
        }

        return best;
    }
}
