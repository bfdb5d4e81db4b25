using System.CommandLine;
using ShardConsole.ControlPlane.Core.Forecasting.Cycles;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench;

/// <summary>Forecasts of generated load with a cycle, against repeating its true period; and false cycles in load without one.</summary>
internal static class CycleBench
{
    private const double ErrorAim = 1.05, CoverageAim = 0.85;
    private const int AcyclicRepeats = 20;

    private static readonly int[] Repetitions = [4, 20];
    private static readonly int[] AcyclicLengths = [72, 200, 500, 1000, 3000, 8000];

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var seed = Given.Whole("--seed", 100, "Seed of the generated series");
        var command = new Command("cycles", "Load with periods from 15 minutes to 2.5 days, against repeating the true period.") { seed };
        command.SetAction(given => Run(new Random(given.GetValue(seed))));
        return command;
    }

    private static void Run(Random random)
    {
        List<CycleTrial> trials =
        [
            .. from repetitions in Repetitions
               from condition in CycleSeries.Conditions
               from minutes in CycleSeries.PeriodMinutes
               from shape in CycleSeries.Shapes
               select CycleTrial.Run(random, minutes, shape, condition, repetitions),
        ];
        Console.WriteLine("repetitions, condition  series  found  error 1 h  error 24 h  within 1.05  coverage  at least 0.85  at peaks");
        var rows = trials.GroupBy(t => $"{t.Repetitions,2} {t.Condition}").Concat(trials.GroupBy(t => $"{t.Repetitions,2} all"));
        foreach (var row in rows)
        {
            Console.WriteLine(
                $"{row.Key,-22}{row.Count(),8}{row.Average(t => t.Found),7:0.00}{Geometric(row, t => t.Hour),11:0.00}"
                + $"{Geometric(row, t => t.Day),12:0.00}{Share(row, t => t.Day <= ErrorAim),13:0.00}{row.Average(t => t.Coverage),10:0.00}"
                + $"{Share(row, t => t.Coverage >= CoverageAim),15:0.00}{row.Average(t => t.PeakCoverage),10:0.00}");
        }

        List<bool> falseCycles =
        [
            .. from kind in CycleSeries.Acyclic
               from length in AcyclicLengths
               from repeat in Enumerable.Range(0, AcyclicRepeats)
               select HasCycle(CycleSeries.WithoutCycle(random, length, kind)),
        ];
        Console.WriteLine(
            $"RESULT cycles series={trials.Count} found={trials.Average(t => t.Found):0.00} error_24h={Geometric(trials, t => t.Day):0.00} "
            + $"within_aim={Share(trials, t => t.Day <= ErrorAim):0.00} worst={trials.Max(t => t.Day):0.00} "
            + $"coverage={trials.Average(t => t.Coverage):0.00} false_cycles={falseCycles.Count(found => found)}/{falseCycles.Count}");
    }

    private static bool HasCycle(float[] values)
    {
        var state = new SeriesState(Cadence.Of(300, 1));
        Array.ForEach(values, value => SeriesIntake.Push(state, value));
        return new CycleFinder().Find(state).Count > 0;
    }

    private static double Geometric(IEnumerable<CycleTrial> trials, Func<CycleTrial, double> ratio) =>
        Math.Exp(trials.Average(t => Math.Log(ratio(t))));

    private static double Share(IEnumerable<CycleTrial> trials, Func<CycleTrial, bool> holds) => trials.Average(t => holds(t) ? 1.0 : 0);
}
