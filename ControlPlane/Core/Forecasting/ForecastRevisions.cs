namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// Tracks how much of a forecast is new. On bursty tenants, a peak that the last forecasts did not show is usually gone from the next.
/// </summary>
internal static class ForecastRevisions
{
    /// <summary>The part of a rise that is still new five minutes later. Half of it has settled after 25 minutes.</summary>
    private const double Retained = 0.875;

    /// <summary>Adds <see cref="ForecastResult.Unsettled"/>.</summary>
    /// <param name="previous">Made from the same imports, calendar and model. Null if there is none, which leaves nothing in doubt.</param>
    public static ForecastResult After(ForecastResult? previous, ForecastResult next)
    {
        if (previous is not { MeanPath: [var first, ..] } || next.MeanPath.Count == 0 || first.Length != next.MeanPath[0].Length)
        {
            return next;
        }

        var passed = (int)((next.Frame.MadeAt - previous.Frame.MadeAt) / ForecastInput.Bucket);
        if (passed < 0)
        {
            return next;
        }

        var retained = (float)Math.Pow(Retained, passed);
        float[] Unsettled(float[] loads, int bucket)
        {
            var (shares, before) = (new float[loads.Length], bucket + passed);
            for (var segment = 0; segment < loads.Length && before < previous.MeanPath.Count; segment++)
            {
                var settled = previous.MeanPath[before][segment] * (1 - previous.UnsettledAt(before, segment));
                shares[segment] = loads[segment] > settled ? retained * (1 - (settled / loads[segment])) : 0;
            }

            return shares;
        }

        return next with { Unsettled = [.. next.MeanPath.Select(Unsettled)] };
    }
}
