using System.CommandLine;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Backtesting;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>backtest: forecasts the past of a data folder with rolling origins, prints how good that was and keeps it for the console, whether it runs or not.</summary>
internal static class BacktestCommand
{
    private const int DefaultDays = 3;
    private const int DefaultEvery = 60;

    private static readonly LoadMetric[] Metrics = [LoadMetric.Cpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut];

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var data = new Option<string>("--data") { Description = "Data folder of the control plane", DefaultValueFactory = _ => "data" };
        var days = new Option<int>("--days") { Description = $"Days at the end of the history to test on, 1..{BacktestRunner.MostDays}", DefaultValueFactory = _ => DefaultDays };
        var every = new Option<int>("--every") { Description = "Minutes between forecast origins, a multiple of 5", DefaultValueFactory = _ => DefaultEvery };
        var metric = new Option<string>("--metric") { Description = $"Metric to forecast: {string.Join(", ", Metrics)}", DefaultValueFactory = _ => $"{LoadMetric.Cpu}" };
        var zone = new Option<string>("--zone") { Description = "IANA time zone of the daily and weekly patterns; use the control plane's --time-zone", DefaultValueFactory = _ => "UTC" };
        var command = new Command("backtest", "Measures forecast accuracy on the cluster's own history.") { data, days, every, metric, zone };
        var flags = new DatabaseFlags(command);
        command.SetAction((parsed, cancellation) => flags.RunAsync(parsed, database => RunAsync(
            parsed.GetValue(data)!, database, parsed.GetValue(days), parsed.GetValue(every), parsed.GetValue(metric)!, parsed.GetValue(zone)!, cancellation)));
        return command;
    }

    private static async Task<int> RunAsync(string data, PostgresDatabase? database, int days, int every, string metricName, string zone, CancellationToken cancellation)
    {
        if (BacktestRunner.Problem(days, every) is { } problem)
        {
            throw new StartupException(problem);
        }

        if (!Enum.TryParse<LoadMetric>(metricName, ignoreCase: true, out var metric) || !Metrics.Contains(metric))
        {
            throw new StartupException($"--metric {metricName} is not supported; use one of {string.Join(", ", Metrics)}.");
        }

        var known = FileFlags.Zone("--zone", zone);
        if (database is null && !File.Exists(Path.Combine(data, "control-plane.db")))
        {
            throw new StartupException($"--data {data} is not a control plane's data folder: it has no control-plane.db.");
        }

        using var folder = DatabaseFlags.OpenMigrated(data, database);
        var now = TimeProvider.System.GetUtcNow();
        var clock = new ModelClock(TimeProvider.System, ModelClockAnchor.Peek(folder.Documents) ?? ModelClockAnchor.Fresh(now, 1));
        using var provider = new ServiceCollection().AddData(folder).BuildServiceProvider();
        var databases = provider.GetRequiredService<IDbContextFactory<ControlPlaneDb>>();
        using var history = new HistoryStore(new FrameTable(databases), new HistoryOptions(), clock);
        await history.StartAsync(folder.SegmentCount, cancellation);
        BacktestResult? result;
        try
        {
            result = await BacktestRunner.RunAsync(history, metric, clock.GetUtcNow(), known, days, every, _ => { }, cancellation);
        }
        catch (OperationCanceledException)
        {
            throw new StartupException("The backtest was cancelled; no result was saved.");
        }

        if (result is null)
        {
            throw new StartupException(BacktestDesk.TooShort);
        }

        await new BacktestStore(databases).SaveAsync(new KeptBacktest(clock.GetUtcNow(), "command line", result), cancellation);
        Print(result);
        return 0;
    }

    private static void Print(BacktestResult result)
    {
        string Line(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
        Console.WriteLine(Line($"{result.Metric}: {result.Origins} origins from {result.From:u} to {result.To:u}, {result.Segments} segments, learnt from {result.LearntDays:0.0} days before"));
        Console.WriteLine("ahead      error / yesterday's   pinball q90   q10..q90   segments better than yesterday");
        foreach (var lead in result.Leads)
        {
            var ahead = lead.LeadMinutes < 120 ? $"{lead.LeadMinutes} min" : $"{lead.LeadMinutes / 60} h";
            Console.WriteLine(Line($"{ahead,-10}{lead.Scores.Mase,20:0.000}{lead.Scores.Pinball90,14:0.000}{lead.Scores.Coverage,11:0.00}   {lead.BetterSegments} of {lead.JudgedSegments}"));
        }
    }
}
