using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.Bench;

/// <summary>
/// First fit of 1024 segments × 28 days of 5-minute buckets, then ticks: learning, forecasting, and writing the forecasts of all metrics to a database, as the control plane does it;
/// beside that Holt-Winters alone, and how large the database becomes. --segments is a multiple of 1024: what is more than that are copies of what was fitted.
/// </summary>
internal static class ForecastBench
{
    private const int Segments = 1024;
    private const int Buckets = 28 * ForecastSteps.BucketsPerDay;
    private static readonly LoadMetric[] Derived = [LoadMetric.FollowerCpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut];

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var segments = Given.Whole("--segments", Segments, $"Segments, a multiple of {Segments}: what is more than that are copies", least: Segments);
        var ticks = Given.Whole("--ticks", 13, "Forecasts that are made one after the other");
        var command = new Command("forecast", "Learning, forecasting and keeping the load of 1024 segments over 28 days, beside Holt-Winters alone.") { segments, ticks };
        command.SetAction(given => Run(given.GetValue(segments) / Segments, given.GetValue(ticks)));
        return command;
    }

    private static void Run(int times, int ticks)
    {
        var c = CultureInfo.InvariantCulture;
        var (segments, cpu) = (times * Segments, History(new Random(1), Segments));
        var now = new DateTimeOffset(2026, 3, 2, 3, 0, 0, TimeSpan.Zero);
        var none = CancellationToken.None;
        var (alone, _) = Timed(() => HoltWintersAlone.Run(cpu));
        Console.WriteLine(string.Create(c, $"Holt-Winters alone, fit and forecast of {Segments} segments from 28 days: {alone:0.00} s"));
        var (fit, fleet) = Timed(() => FleetForecaster.Fit(new ForecastInput(LoadMetric.Cpu, now, cpu, []), new StreamOptions(), none));
        Console.WriteLine(string.Create(c, $"first fit of {Segments} segments from 28 days, all models: {fit:0.00} s"));
        if (times > 1)
        {
            fleet = FleetCopies.Of(fleet, times, now, new StreamOptions());
            cpu = [.. Enumerable.Repeat(cpu, times).SelectMany(all => all)];
        }

        using var database = new BenchDatabase();
        var store = new ForecastStore(database, new HistoryOptions());
        Console.WriteLine("tick     learn s   forecast s   write s   skill 1 h   skill 23 h");
        var (updates, skill) = (new List<double>(), 0.0);
        for (var tick = 1; tick <= ticks; tick++)
        {
            var column = cpu.Select(s => s[tick * 7]).ToArray();
            var (learn, _) = Timed(() =>
            {
                fleet.Advance([column], none);
                return 0;
            });
            var (forecast, results) = Timed(() =>
            {
                var result = ForecastEngine.Run(fleet, LoadMetric.Cpu, [], none);
                return (ForecastResult[])[result, .. Derived.Select(metric => ForecastEngine.Derive(result, cpu, metric, cpu))];
            });
            var (write, _) = Timed(() =>
            {
                store.SaveAsync(results, none).GetAwaiter().GetResult();
                return 0;
            });
            updates.Add(learn + forecast + write);
            skill = results[0].Skill.HourAhead;
            Console.WriteLine(string.Create(c, $"{tick,4}{learn,12:0.00}{forecast,13:0.00}{write,10:0.00}{skill,12:0.000}{results[0].Skill.DayAhead,13:0.000}"));
        }

        var year = DatabaseSize.OfAYear(database, cpu);
        Console.WriteLine(string.Create(c, $"database after a year of ticks: {year.Frames / 1e9:0.00} GB of measured load, {year.Forecasts / 1e9:0.00} GB of what had been forecast, {year.Newest / 1e6:0} MB of the newest forecast"));
        Console.WriteLine(string.Create(
            c, $"RESULT forecast segments={segments} tick_s={updates.Max():0.00} median_tick_s={updates.Order().ElementAt(ticks / 2):0.00} fit_s={fit:0.00} bytes_per_series={fleet.SizeBytes / segments} skill_1h={skill:0.000} holt_winters_s={alone:0.00} database_year_gb={(year.Frames + year.Forecasts + year.Newest) / 1e9:0.0}"));
    }

    private static (double Seconds, T Result) Timed<T>(Func<T> action)
    {
        var watch = new Stopwatch();
        watch.Start();
        var result = action();
        return (watch.Elapsed.TotalSeconds, result);
    }

    // Day patterns of many levels and phases, quiet weekends, noise, thin and silent segments, gaps.
    private static float[][] History(Random random, int segments)
    {
        var history = new float[segments][];
        for (var s = 0; s < segments; s++)
        {
            var values = history[s] = new float[Buckets];
            var level = s % 16 == 0 ? 0 : Math.Exp(random.NextDouble() * 5);
            var (phase, noise, thin) = (random.NextDouble(), 0.1 + (0.4 * random.NextDouble()), s % 16 == 1);
            for (var t = 0; t < Buckets; t++)
            {
                var day = t / ForecastSteps.BucketsPerDay;
                var pattern = 1 + (0.7 * Math.Sin(2 * Math.PI * (((double)t / ForecastSteps.BucketsPerDay) + phase)));
                var value = level * pattern * (day % 7 >= 5 ? 0.6 : 1) * (1 + (noise * ((2 * random.NextDouble()) - 1)));
                values[t] = day == 11 && s % 8 == 0 ? float.NaN : (float)(thin && random.Next(20) > 0 ? 0 : Math.Max(0, value));
            }
        }

        return history;
    }
}
