using System.CommandLine;
using ShardConsole.Unit.ControlPlane.Core.Forecasting;
using ShardConsole.Unit.ControlPlane.WholeLoop;

namespace ShardConsole.Bench;

/// <summary>Recurring peaks in the load score despite an irregular history, and the upper bound on real rises.</summary>
internal static class IrregularBench
{
    private static readonly int[] HistoryDays = [8, 14, 28];

    public static Command Create()
    {
        var data = Given.Data("The folder of series, with manifest.csv");
        var seeds = Given.Whole("--seeds", 7, "Series of each kind and length; seven cover every weekday");
        var only = Given.Only("generated: only the generated peaks; real: only the real series", "generated", "real");
        var command = new Command("irregular", "Peaks after outages, holidays and late starts; sharp rises of real series.")
        {
            data, seeds, only,
        };
        command.SetAction(async (given, _) =>
        {
            var outcomes = given.GetValue(only) == "real" ? null : await GeneratedAsync(given.GetValue(seeds));
            var rises = given.GetValue(only) == "generated" ? null : RealRises.Run(given.GetValue(data)!.FullName);
            Console.WriteLine(
                $"RESULT irregular due={outcomes?.Count(o => o.Series.Peak is not null)} missed={outcomes?.Count(o => o.IsMissed)} "
                + $"invented={outcomes?.Count(o => o.IsInvented)} rises_covered={rises?.Covered:0.00} bound_cost={rises?.Cost:0.00}");
        });
        return command;
    }

    private static async Task<List<IrregularOutcome>> GeneratedAsync(int seeds)
    {
        var outcomes = await IrregularRun.RunAsync(
            from days in HistoryDays
            from kind in IrregularSeries.Cases
            from seed in Enumerable.Range(1, seeds)
            select new IrregularSeries(kind.Kind, kind.IsWeekly, days, seed));
        Console.WriteLine("Load score over the peak's height, or mean over the base if none is due (missed or invented)");
        Console.WriteLine($"{"",-28}{string.Concat(HistoryDays.Select(days => $"{days,13} days"))}");
        foreach (var row in outcomes.GroupBy(o => (o.Series.IsWeekly, o.Series.Kind)).OrderBy(row => row.Key))
        {
            var cells = HistoryDays.Select(days => $"{Cell([.. row.Where(o => o.Series.Days == days)]),18}");
            Console.WriteLine($"{(row.Key.IsWeekly ? "weekly" : "daily"),-7}{row.Key.Kind,-21}{string.Concat(cells)}");
        }

        return outcomes;
    }

    private static string Cell(List<IrregularOutcome> outcomes)
    {
        var values = outcomes.ConvertAll(o => o.Series.Peak is null ? o.Mean : o.Score);
        return $"{values.Min():0.00}-{values.Max():0.00} ({outcomes.Count(o => o.IsMissed || o.IsInvented)})";
    }
}
