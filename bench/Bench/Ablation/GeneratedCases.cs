using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.Unit.ControlPlane.Core.Forecasting;

namespace ShardConsole.Bench.Ablation;

/// <summary>The series of the benchmarks "irregular" and "cycles", on the forecaster alone.</summary>
internal static class GeneratedCases
{
    private const int Weekdays = 7, EveryNthCycle = 7;

    public static List<IrregularOutcome> Peaks(StreamOptions options) =>
    [
        .. (from kind in IrregularSeries.Cases
            from seed in Enumerable.Range(1, Weekdays)
            select new IrregularSeries(kind.Kind, kind.IsWeekly, days: seed % 2 == 0 ? 14 : 8, seed))
            .AsParallel().Select(series => IrregularOutcome.Of(series, options)),
    ];

    /// <summary>The mean error of the planned total of a cache whose hot keys come and go, as a share of its load.</summary>
    public static double DriftError(StreamOptions options) =>
        DriftingKeys.Planned(DriftingKeys.History(days: 3, seed: 1), options)
            .Average(load => Math.Abs((load.Sum() / DriftingKeys.Total) - 1));

    /// <summary>The geometric mean of <see cref="CycleTrial.Day"/>.</summary>
    public static double CycleError(StreamOptions options)
    {
        var cases = from repetitions in (int[])[4, 20]
                    from condition in CycleSeries.Conditions
                    from minutes in CycleSeries.PeriodMinutes
                    from shape in CycleSeries.Shapes
                    select (repetitions, condition, minutes, shape);
        return Math.Exp(cases.Where((_, i) => i % EveryNthCycle == 0).ToList().AsParallel()
            .Select((one, seed) => CycleTrial.Run(new Random(seed), one.minutes, one.shape, one.condition, one.repetitions, options))
            .Average(trial => Math.Log(trial.Day)));
    }
}
