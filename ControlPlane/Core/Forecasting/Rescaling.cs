using ShardConsole.ControlPlane.Core.Forecasting.Packing;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// Carries trained models over to a history that differs by a factor, as when an import's price is corrected. The models work on
/// standardised values, so only the standardisation and the errors change.
/// </summary>
internal static class Rescaling
{
    /// <summary>Values are stored with ten bits.</summary>
    private const double Precision = 0.005;

    /// <summary>The models do not forget what a replaced value taught them, so only a few may have changed in another way.</summary>
    private const int MaxReplaced = 12;

    /// <summary>
    /// The factor between two versions of a series, and the leading values that have it. The rest is measured load, which is unchanged.
    /// Null if the versions differ in another way.
    /// </summary>
    public static (double Factor, int Length)? Match(ReadOnlySpan<float> old, ReadOnlySpan<float> now)
    {
        double? factor = null;
        for (var i = 0; i < old.Length; i++)
        {
            // The sign marks a gap that was filled in.
            if ((float.IsNegative(old[i]) && float.IsNegative(now[i])) || (old[i] == 0 && now[i] == 0))
            {
                continue;
            }

            var ratio = (double)now[i] / old[i];
            if (!(ratio > 0 && Math.Abs((ratio / (factor ?? ratio)) - 1) <= Precision))
            {
                var isRestKept = CountReplaced(old[i..], now[i..]) <= Math.Min(MaxReplaced, i / 4);
                return factor is { } found && isRestKept ? (found, i) : null;
            }

            factor ??= ratio;
        }

        return (factor ?? 1, old.Length);
    }

    /// <summary>Drops the newest values with their errors, and the forecasts that may rest on them.</summary>
    public static void Rewind(SeriesState state, int steps)
    {
        if (steps == 0)
        {
            return;
        }

        var (cadence, end) = (state.Cadence, state.First + state.Length);
        for (var g = 0; g < cadence.Grid.Length; g++)
        {
            for (var number = end - steps; number < end; number++)
            {
                state.Residuals[cadence.ResidualAt[g] + (int)(number / cadence.ResidualEvery[g] % cadence.ResidualKept[g])] = Half.NaN;
            }
        }

        Array.Fill(state.Issued, float.NaN);
        state.Length -= steps;
    }

    /// <summary>Multiplies a series with all that was learned from it.</summary>
    public static void Apply(SeriesState state, double factor)
    {
        foreach (var values in new[] { state.Values, state.Issued })
        {
            VectorOps.Multiply(values, (float)factor);
            ShortFloats.Round(values);
        }

        foreach (ref var error in state.ErrorSum.AsSpan())
        {
            error *= factor;
        }

        // Residuals are in units of the forecast's root.
        foreach (ref var residual in state.Residuals.AsSpan())
        {
            residual = (Half)Math.Clamp((double)residual * Math.Sqrt(factor), (double)Half.MinValue, (double)Half.MaxValue);
        }

        state.Offset *= factor;
        state.Centre[0] += Math.Log(factor);
        state.Centre[1] *= factor;
        state.Scale[1] *= factor;
        state.Cycles = [.. state.Cycles.Select(c => c.IsMultiplicative ? c : c with { NoiseFloor = (float)(factor * c.NoiseFloor) })];
    }

    private static int CountReplaced(ReadOnlySpan<float> old, ReadOnlySpan<float> now)
    {
        var count = 0;
        for (var i = 0; i < old.Length; i++)
        {
            count += !float.IsNegative(old[i]) && Math.Abs(now[i] - old[i]) > Precision * old[i] ? 1 : 0;
        }

        return count;
    }
}
