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

    /// <summary>Measured values keep their size, and the models misjudge them by the factor. So both have to be small.</summary>
    private const double MostUnscaledShare = 0.25, MostFactor = 1.5;

    /// <summary>The factor between two versions of a series; null if they differ in another way.</summary>
    public static double? FactorOf(ReadOnlySpan<float> old, ReadOnlySpan<float> now)
    {
        var (factor, unscaled) = ((double?)null, 0);
        for (var i = 0; i < old.Length; i++)
        {
            // The sign marks a gap that was filled in.
            if ((float.IsNegative(old[i]) && float.IsNegative(now[i])) || (old[i] == 0 && now[i] == 0))
            {
                continue;
            }

            var ratio = (double)now[i] / old[i];
            if (Math.Abs(ratio - 1) <= Precision)
            {
                unscaled++;
                continue;
            }

            factor ??= ratio;
            if (!(ratio > 0 && Math.Abs((ratio / factor.Value) - 1) <= Precision))
            {
                return null;
            }
        }

        if (factor is null || unscaled == 0)
        {
            return factor ?? 1;
        }

        return unscaled <= MostUnscaledShare * old.Length && factor is >= 1 / MostFactor and <= MostFactor ? factor : null;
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
}
