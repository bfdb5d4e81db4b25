using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench;

/// <summary>Forecasts of one generated series from several origins, against repeating its true period.</summary>
/// <param name="Repetitions">Of the cycle, before the first origin.</param>
/// <param name="Found">Share of the origins at which the period was reported, within 3 %.</param>
/// <param name="Hour">Mean absolute error over the next hour, divided by that of the repetition.</param>
/// <param name="Day">The same over the next day.</param>
/// <param name="Coverage">Share of the next day's values within the 90 % interval.</param>
/// <param name="PeakCoverage">The same of the twentieth of the steps with the highest forecast.</param>
internal sealed record CycleTrial(
    double Minutes, string Shape, string Condition, int Repetitions,
    double Found, double Hour, double Day, double Coverage, double PeakCoverage)
{
    private const int Origins = 6, Apart = 7, Horizon = CycleSeries.Day;

    /// <summary>Fits the history, and then learns step by step between the origins, as the control plane does.</summary>
    /// <param name="repetitions">Fewer are used where they would not fit into four weeks.</param>
    public static CycleTrial Run(
        Random random, double minutes, string shape, string condition, int repetitions, StreamOptions? options = null)
    {
        var (period, begin) = (minutes / 5, condition == "new" ? 4 * CycleSeries.Day : 0);
        var end = begin + (int)Math.Ceiling(Math.Min(repetitions * period, 24 * CycleSeries.Day));
        var values = CycleSeries.WithCycle(random, end + (Origins * Apart) + Horizon, period, shape, condition, begin);
        var (core, state) = (new StreamCore(options ?? new StreamOptions()), new SeriesState(Cadence.Of(300, Horizon)));
        Array.ForEach(values[..end], value => SeriesIntake.Push(state, value));
        core.Fit(state);
        var (path, found) = (core.PathOf(Horizon), 0);
        var steps = new List<(int Ahead, double Forecast, double Own, double Repeated, bool IsCovered)>();
        for (var origin = 0; origin < Origins; origin++, end += Apart)
        {
            core.Forecast(state, path);
            found += path.Cycles.Any(c => Math.Abs(c.PeriodMinutes - minutes) <= 0.03 * minutes) ? 1 : 0;
            for (var h = 1; h <= Horizon; h++)
            {
                if (values[end + h - 1] is var actual && !float.IsNaN(actual))
                {
                    var (own, repeated) = (path.Point[h - 1], Repeat(values, end, h, period));
                    var isCovered = path.Quantile(h, 0) <= actual && actual <= path.Quantile(h, 6);
                    steps.Add((h, own, Math.Abs(actual - own), Math.Abs(actual - repeated), isCovered));
                }
            }

            Array.ForEach(values[end..(end + Apart)], value => core.Append(state, value));
        }

        return new CycleTrial(
            minutes, shape, condition, repetitions, (double)found / Origins, Ratio(12), Ratio(Horizon),
            steps.Average(s => s.IsCovered ? 1.0 : 0),
            steps.OrderByDescending(s => s.Forecast).Take(steps.Count / 20).Average(s => s.IsCovered ? 1.0 : 0));

        double Ratio(int ahead) =>
            steps.Where(s => s.Ahead <= ahead).ToList() is { Count: > 0 } near ? near.Sum(s => s.Own) / near.Sum(s => s.Repeated) : 1;
    }

    // The newest measured value that lies a whole number of periods, rounded to a step, before the target.
    private static double Repeat(float[] values, int end, int h, double period)
    {
        for (var k = (int)Math.Ceiling(h / period); end + h - 1 - (int)Math.Round(k * period) is >= 0 and var at; k++)
        {
            if (!float.IsNaN(values[at]))
            {
                return values[at];
            }
        }

        return values[0];
    }
}
