using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Combining;

/// <summary>Weights of the experts at a horizon of the grid: a high negative power of the decayed mean absolute error of what each really issued.</summary>
internal sealed class ExpertWeights(StreamOptions options)
{
    /// <summary>Horizons that must fit into a first day's history for the learnt weights to count half.</summary>
    private const double IndependentErrors = 8;

    private const int Width = 4;

    /// <summary>Fills the weights, which sum to 1. Before any expert can be judged the last value has all of it.</summary>
    public void Fill(SeriesState state, int g, Span<double> weights)
    {
        if (options.Forced is { } forced)
        {
            weights.Clear();
            weights[forced] = 1;
            return;
        }

        var sums = state.ErrorSum.AsSpan(g * Experts.Judged, weights.Length);
        var counts = state.ErrorCount.AsSpan(g * Experts.Judged, weights.Length);
        var (best, minimum) = (double.MaxValue, options.MinimumCount);
        var vectors = MemoryMarshal.Cast<double, Vector256<double>>(weights);
        var least = Vector256.Create(best);
        for (var v = 0; v < vectors.Length; v++)
        {
            var count = Vector256.Create<double>(counts[(v * Width)..]);
            var error = Vector256.Create<double>(sums[(v * Width)..]) / count;
            var isJudged = Vector256.GreaterThan(count, Vector256.Create(minimum));
            vectors[v] = Vector256.ConditionalSelect(isJudged, error, Vector256.Create(double.NaN));
            least = Vector256.ConditionalSelect(isJudged, Vector256.MinNative(least, error), least);
        }

        best = double.MinNative(double.MinNative(least[0], least[1]), double.MinNative(least[2], least[3]));
        for (var e = vectors.Length * Width; e < weights.Length; e++)
        {
            weights[e] = counts[e] > minimum ? sums[e] / counts[e] : double.NaN;
            best = weights[e] < best ? weights[e] : best;
        }

        best = AssumeProfile(state, g, weights, best);
        var total = Vector256<double>.Zero;
        foreach (ref var vector in vectors)
        {
            total += vector = WeightsOf(vector, best);
        }

        var sum = (total[0] + total[1]) + (total[2] + total[3]);
        var rest = weights[(vectors.Length * Width)..];
        foreach (ref var weight in rest)
        {
            sum += weight = WeightsOf(Vector256.Create(weight), best)[0];
        }

        var share = sum > 0 ? 1 / sum : 0;
        foreach (ref var vector in vectors)
        {
            vector *= share;
        }

        foreach (ref var weight in rest)
        {
            weight *= share;
        }

        weights[Experts.Last] += sum > 0 ? 0 : 1;
        FavourCycle(state, g, weights);
    }

    /// <summary>The weighted mean of those forecasts that there are; the last value where there is none.</summary>
    public static double Combine(ReadOnlySpan<double> weights, ReadOnlySpan<double> forecasts)
    {
        double total = 0, sum = 0;
        for (var e = 0; e < weights.Length; e++)
        {
            if (weights[e] > 0 && !double.IsNaN(forecasts[e]))
            {
                total += weights[e];
                sum += weights[e] * forecasts[e];
            }
        }

        return total > 0 ? Math.Max(0, sum / total) : forecasts[Experts.Last];
    }

    // 0 for an error that is NaN.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<double> WeightsOf(Vector256<double> errors, double best)
    {
        var ratio = best > 0
            ? Vector256.Create(1.02 * best) / (errors + Vector256.Create(0.02 * best))
            : Vector256.Equals(errors, Vector256<double>.Zero) & Vector256<double>.One;
        var square = ratio * ratio;
        var fourth = square * square;
        return Vector256.AndNot(fourth * fourth * square, Vector256.IsNaN(errors));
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
        if (double.IsNaN(errors[Experts.Profile]) && state.Length >= d && (state.Length < 3 * d || state.Waits))
        {
            errors[Experts.Profile] = best == double.MaxValue ? 1 : best * Math.Clamp(1.2 - (6.0 * h / d), 0.4, 1.2);
            best = Math.Min(best, errors[Experts.Profile]);
        }

        return best;
    }
}
