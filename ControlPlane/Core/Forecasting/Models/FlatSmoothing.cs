using System.Globalization;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Models;

/// <summary>The exponential mean of the values, without season or trend.</summary>
internal sealed class FlatSmoothing(double alpha) : IExpert
{
    /// <inheritdoc/>
    public string Name => $"smoothing {alpha.ToString(CultureInfo.InvariantCulture)}";

    /// <inheritdoc/>
    public string Switch => $"smoothing-{alpha.ToString(CultureInfo.InvariantCulture)}";

    /// <inheritdoc/>
    public bool Recallable => true;

    /// <inheritdoc/>
    public int MemorySize(Cadence cadence) => 0;

    /// <inheritdoc/>
    public void Learn(Workspace work, SeriesState series, Span<float> memory, int i)
    {
    }

    /// <inheritdoc/>
    public void Project(Workspace work, SeriesState series, ReadOnlySpan<float> memory, int t, ReadOnlySpan<int> horizons, Span<double> into)
    {
        // Older values weigh less than a millionth.
        var from = Math.Max(0, t - (int)(14 / alpha));
        double mean = work.Usual[from];
        for (var i = from; i <= t; i++)
        {
            mean += alpha * (work.Usual[i] - mean);
        }

        into[..horizons.Length].Fill(mean);
    }
}
