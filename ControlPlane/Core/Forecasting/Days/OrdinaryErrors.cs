using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// A series' past errors without those of its unusual stretches, so that one outage does not widen every interval for two weeks. Where
/// such stretches are frequent, they are the series' nature and their errors count. Reused from series to series.
/// </summary>
internal sealed class OrdinaryErrors(UnusualStretches unusual)
{
    /// <summary>Stretches are rare if there are so many days for each.</summary>
    private const int DaysPerStretch = 3;

    private readonly Half[] errors = new Half[Cadence.MostResiduals];

    /// <summary>The ring of a grid horizon, see <see cref="SeriesState.Residuals"/>. It is valid until the next call.</summary>
    public ReadOnlySpan<Half> Of(SeriesState state, int g)
    {
        var cadence = state.Cadence;
        var (every, kept) = (cadence.ResidualEvery[g], cadence.ResidualKept[g]);
        var ring = state.Residuals.AsSpan(cadence.ResidualAt[g], kept);
        if (unusual.All.Count == 0 || unusual.All.Count * DaysPerStretch * cadence.Day > state.Length)
        {
            return ring;
        }

        ring.CopyTo(errors);
        var newest = (state.First + state.Length - 1) / every;
        foreach (var stretch in unusual.All)
        {
            // The forecasts for the stretch, and those that were made during it.
            foreach (var first in (ReadOnlySpan<long>)[state.First, state.First + cadence.Grid[g]])
            {
                var last = Math.Min(newest, (first + stretch.To - 1) / every);
                for (var slot = Math.Max(newest - kept + 1, (first + stretch.From) / every); slot <= last; slot++)
                {
                    errors[slot % kept] = Half.NaN;
                }
            }
        }

        return errors.AsSpan(0, kept);
    }
}
