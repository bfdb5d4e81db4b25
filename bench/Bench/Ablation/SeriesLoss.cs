using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench.Ablation;

/// <summary>The losses of a real series' forecasts, as shares of its mean load.</summary>
/// <param name="Step">The mean absolute error of the next step.</param>
/// <param name="Hour">The same over the next hour.</param>
/// <param name="Day">The same over the next day.</param>
/// <param name="Pinball">The pinball loss of the 90th percentile over the next day.</param>
internal readonly record struct SeriesLoss(double Step, double Hour, double Day, double Pinball)
{
    private const int Q90 = 5, MaturityDays = 3;

    /// <summary>Each training serves several origins, a quarter of an hour apart, because training is most of the cost.</summary>
    private const int OriginsPerFit = 4;

    /// <summary>Without a floor, one constant series would dominate the geometric mean.</summary>
    private const double Floor = 0.001;

    public static SeriesLoss Mean(IReadOnlyCollection<SeriesLoss> all) => Each(part => Math.Exp(all.Average(loss => Math.Log(part(loss)))));

    /// <param name="isYoung">Whether the history is cut to less than three days. Otherwise it is at least that long.</param>
    public static SeriesLoss Of(PublicSeries series, StreamOptions options, int fits, bool isYoung)
    {
        var step = TimeSpan.FromSeconds(series.Entry.StepSeconds);
        var day = (int)(TimeSpan.FromDays(1) / step);
        var (cadence, core, random) = (Cadence.Of(series.Entry.StepSeconds, day), new StreamCore(options), new Random(series.Entry.Length));
        var values = Array.ConvertAll(series.Values, value => (float)value);
        var (apart, first) = (Math.Max(1, day / 96), MaturityDays * day);
        var losses = new List<SeriesLoss>();
        for (var fit = 0; fit < fits; fit++)
        {
            var end = first + (int)((fit + random.NextDouble()) / fits * (values.Length - first - day - (OriginsPerFit * apart)));
            var start = isYoung ? end - random.Next(day / 12, first) : 0;
            var state = new SeriesState(cadence) { First = (series.Begin.UtcTicks / step.Ticks) + start };
            Array.ForEach(values[start..end], value => SeriesIntake.Push(state, value));
            core.Fit(state);
            for (var origin = 0; origin < OriginsPerFit; origin++, end += apart)
            {
                core.ForecastSegment(state, core.PathOf(day));
                losses.Add(Of(core.PathOf(day), values[end..(end + day)]));
                Array.ForEach(values[end..(end + apart)], value => core.Append(state, value));
            }
        }

        return Each(part => Math.Max(Floor, losses.Average(part) / series.Values.Average()));
    }

    private static SeriesLoss Each(Func<Func<SeriesLoss, double>, double> combine) =>
        new(combine(loss => loss.Step), combine(loss => loss.Hour), combine(loss => loss.Day), combine(loss => loss.Pinball));

    private static SeriesLoss Of(ForecastPath path, float[] actual)
    {
        var errors = actual.Select((value, i) => Math.Abs(value - path.Point[i])).ToList();
        var excess = actual.Select((value, i) => value - path.Quantile(i + 1, Q90));
        return new SeriesLoss(
            errors[0], errors.Take(actual.Length / 24).Average(), errors.Average(), excess.Average(e => Math.Max(0.9 * e, -0.1 * e)));
    }
}
