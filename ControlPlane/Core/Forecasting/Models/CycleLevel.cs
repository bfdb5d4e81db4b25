using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Models;

/// <summary>
/// Repeats the series' own cycles at the level of the last period. It forecasts only that level, because the cycles are added to every
/// forecast. It abstains where the series has none.
/// </summary>
internal sealed class CycleLevel : IExpert
{
    /// <inheritdoc/>
    public string Name => "cycle profile";

    /// <inheritdoc/>
    public string Switch => "cycle";

    /// <inheritdoc/>
    public bool Recallable => true;

    /// <inheritdoc/>
    public int MemorySize(Cadence cadence) => 0;

    /// <inheritdoc/>
    public void Learn(Workspace work, SeriesState series, Span<float> memory, int i)
    {
    }

    /// <inheritdoc/>
    public void Project(
        Workspace work, SeriesState series, ReadOnlySpan<float> memory, int t, ReadOnlySpan<int> horizons, Span<double> into) =>
        into[..horizons.Length].Fill(work.Cycles.IsActive ? Math.Max(0, work.Cycles.Level(t)) : double.NaN);
}
