using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// The level at each step of a forecast. The ensemble decides how long the present level lasts, but only between that level and the
/// settled one, so a weekend that it takes for a working day does not pass as a level. Reused from series to series.
/// </summary>
internal sealed class LevelsAhead(SeasonalBaseline days)
{
    /// <summary>The level is a median over two hours, in which a short peak is the minority.</summary>
    private const int WindowsPerDay = 12;

    private const int MaxSamples = 12;

    private float[] ratios = [];
    private float[] levels = [];

    /// <summary>The ratio of the newest value to the typical one.</summary>
    public float Newest { get; private set; }

    /// <param name="step">From 1.</param>
    public float At(int step) => levels[step - 1];

    /// <param name="hasPassingPeaks">A rise of an hour is then a hot key, which scales no peak.</param>
    public void Find(ForecastPath path, bool hasPassingPeaks)
    {
        var (window, n) = (Math.Max(3, days.Day / WindowsPerDay), days.Length);
        if (ratios.Length < window + path.Horizon)
        {
            (ratios, levels) = (new float[window + path.Horizon], new float[window + path.Horizon]);
        }

        for (var k = 0; k < window + path.Horizon; k++)
        {
            var i = n - window + k;
            var (value, typical) = (i < n ? days.Relative[i] * days.Levels.At(i).Own : path.Point[i - n] + days.Offset, days.TypicalAt(i));
            ratios[k] = value > 0 && typical > 0 ? (float)(value / typical) : days.Levels.Present;
        }

        Newest = ratios[window - 1];
        var (settled, present) = (days.Levels.Settled, days.Levels.Present);
        var low = Math.Min(Newest, Math.Min(settled, present));
        var high = Math.Max(hasPassingPeaks ? 0 : days.Levels.Latest, Math.Max(settled, present));
        var every = (window + MaxSamples - 1) / MaxSamples;
        Span<float> sample = stackalloc float[MaxSamples];
        for (var step = 0; step < path.Horizon; step += 2 * every)
        {
            var count = 0;
            for (var k = step + window; k > step; k -= every)
            {
                sample[count++] = ratios[k];
            }

            var level = Math.Clamp(Ranks.Select(sample[..count], count / 2), low, high);
            levels.AsSpan(step, Math.Min(2 * every, path.Horizon - step)).Fill(level);
        }
    }
}
