using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// A series' past errors without those of its unusual stretches, so that one outage does not widen every interval for two weeks. Where
/// such stretches are frequent, they are the series' nature and their errors count. Reused from series to series.
/// </summary>
internal sealed class OrdinaryErrors(SeasonalBaseline days, UnusualStretches unusual)
{
    private readonly Half[] errors = new Half[Cadence.MostResiduals];

    /// <summary>The ring of a grid horizon, see <see cref="SeriesState.Residuals"/>. It is valid until the next call.</summary>
    public ReadOnlySpan<Half> Of(SeriesState state, int g)
    {
        var cadence = state.Cadence;
        var (every, kept) = (cadence.ResidualEvery[g], cadence.ResidualKept[g]);
        var ring = state.Residuals.AsSpan(cadence.ResidualAt[g], kept);
        if (!days.IsActive)
        {
            return ring;
        }

        ring.CopyTo(errors);
        var newest = (state.First + state.Length - 1) / every;
        void Drop(int from, int to)
        {
            var last = Math.Min(newest, (state.First + to - 1) / every);
            for (var slot = Math.Max(newest - kept + 1, (state.First + from) / every); slot <= last; slot++)
            {
                errors[slot % kept] = Half.NaN;
            }
        }

        foreach (var stretch in unusual.AreRare ? unusual.All : [])
        {
            // The forecasts for the stretch, and those that were made during it.
            Drop(stretch.From, stretch.To);
            Drop(stretch.From + cadence.Grid[g], stretch.To + cadence.Grid[g]);
        }

        // The models take days to learn a new level, which the baseline has by now.
        for (var (i, block) = (cadence.Week, days.Levels.Block); i < state.Length; i += block)
        {
            if (days.Levels.WasNewAt(i))
            {
                Drop(i - block, i + block);
            }
        }

        return errors.AsSpan(0, kept);
    }
}
