using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Models;

/// <summary>The median of the last day. Beyond an hour, little beats it on a tenant whose bursts keep to no time of day.</summary>
internal sealed class DayMedian : IExpert
{
    private const int MostSamples = 48;

    /// <summary>It flattens short daily peaks, which the later stages can restore only from this many days.</summary>
    private const int FewestDays = 4;

    public string Name => "median of the last day";

    public string Switch => "median-day";

    public bool Recallable => true;

    public int MemorySize(Cadence cadence) => 0;

    public void Learn(Workspace work, SeriesState series, Span<float> memory, int i)
    {
    }

    public void Project(
        Workspace work, SeriesState series, ReadOnlySpan<float> memory, int t, ReadOnlySpan<int> horizons, Span<double> into)
    {
        var day = series.Cadence.Day;
        var (stride, count) = ((day + MostSamples - 1) / MostSamples, 0);
        Span<float> samples = stackalloc float[MostSamples];
        for (var i = t; i > t - day && t >= FewestDays * day; i -= stride)
        {
            samples[count++] = work.Values[i];
        }

        into[..horizons.Length].Fill(count == 0 ? double.NaN : Ranks.Select(samples[..count], count / 2));
    }
}
