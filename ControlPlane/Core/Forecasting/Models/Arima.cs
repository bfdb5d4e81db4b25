using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Models;

/// <summary>
/// ARIMA with forgetting. Three ways to make the series stationary run side by side: first differences, and differences from the mean of the same slots
/// of the last days or weeks (what a seasonal moving average of order 1 expands to). Each is an <see cref="ArmaFit"/>; the one whose errors one step and half a day
/// ahead were least of late speaks.
/// </summary>
internal sealed class Arima : IExpert
{
    public const int Memory = Ways * Size;

    private const int Weeks = 4;
    private const int Ways = 3;

    // Per way, behind the fit: decayed error one step ahead, half a day ahead, their weight.
    private const int Size = ArmaFit.Size + 3;

    private readonly ArmaFit fit = new();
    private readonly Halving halving = new(1);

    /// <inheritdoc/>
    public string Name => "ARIMA (log)";

    /// <inheritdoc/>
    public string Switch => "arima";

    /// <inheritdoc/>
    public bool Recallable => false;

    /// <inheritdoc/>
    public int MemorySize(Cadence cadence) => Memory;

    /// <inheritdoc/>
    public void Learn(Workspace work, SeriesState series, Span<float> memory, int i)
    {
        var scale = work.Scales[Scale.Logarithmic];
        var d = series.Cadence.Day;
        var (forget, isDue) = (halving.Of(d), ArmaFit.IsDue(series, i));
        for (var way = 0; way < Ways; way++)
        {
            if (i < First(way, d))
            {
                continue;
            }

            var own = memory.Slice(way * Size, Size);
            var expected = Stationary(scale, way, d, i);
            var error = fit.Learn(own, scale.Z[i] - expected, work.Known[i], d);
            if (work.Known[i])
            {
                var far = way > 0 ? scale.Z[i] - expected : i >= d / 2 ? scale.Z[i] - scale.Z[i - (d / 2)] : 0;
                var tally = own[ArmaFit.Size..];
                tally[0] = (float)((forget * tally[0]) + Math.Abs(error));
                tally[1] = (float)((forget * tally[1]) + Math.Abs(far));
                tally[2] = (float)((forget * tally[2]) + 1);
            }

            if (isDue)
            {
                fit.Solve(own, d);
            }
        }
    }

    /// <inheritdoc/>
    public void Project(Workspace work, SeriesState series, ReadOnlySpan<float> memory, int t, ReadOnlySpan<int> horizons, Span<double> into)
    {
        var scale = work.Scales[Scale.Logarithmic];
        var d = series.Cadence.Day;
        var best = -1;
        for (var way = 0; way < Ways; way++)
        {
            if (t >= First(way, d) + Cadence.Batch && (best < 0 || Error(memory, way) < Error(memory, best)))
            {
                best = way;
            }
        }

        if (best < 0)
        {
            into[..horizons.Length].Fill(double.NaN);
            return;
        }

        ArmaFit.Forecast(memory.Slice(best * Size, Size), horizons, isCumulative: best == 0, into);
        var season = Length(best, d);
        for (var k = 0; k < horizons.Length; k++)
        {
            var h = horizons[k];
            var z = into[k] + (best == 0 ? scale.Z[t] : Season(scale, best, d, t + (h <= season ? h : ((h - 1) % season) + 1)));
            into[k] = series.ToValue(Scale.Logarithmic, z);
        }
    }

    private static int Length(int way, int d) => way == 1 ? d : 7 * d;

    private static int First(int way, int d) => way == 0 ? 1 : Length(way, d);

    private static double Error(ReadOnlySpan<float> memory, int way)
    {
        var tally = memory.Slice((way * Size) + ArmaFit.Size, 3);
        return tally[2] > 0 ? (tally[0] + tally[1]) / tally[2] : double.MaxValue;
    }

    private static double Stationary(Scale scale, int way, int d, int i) => way == 0 ? scale.Z[i - 1] : Season(scale, way, d, i);

    // Mean of the same slots in the seasons before index i.
    private static double Season(Scale scale, int way, int d, int i) =>
        way == 1 ? scale.RawDayProfile(i - d, 0) : Features.Mean(scale.Usual, i - (7 * d), 7 * d, Weeks);
}
