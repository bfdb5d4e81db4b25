using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Models;

/// <summary>Holds a place that saved states have, but no model uses. It never runs.</summary>
/// <param name="size">The numbers that the place takes in a series' memory.</param>
internal sealed class VacantSlot(int size, bool isRecallable = false) : IExpert
{
    public string Name => "";

    public string Switch => "";

    public bool Recallable => isRecallable;

    public int MemorySize(Cadence cadence) => size;

    public void Learn(Workspace work, SeriesState series, Span<float> memory, int i)
    {
    }

    public void Project(
        Workspace work, SeriesState series, ReadOnlySpan<float> memory, int t, ReadOnlySpan<int> horizons, Span<double> into) =>
        into.Fill(double.NaN);
}
