using System.CommandLine;
using System.Globalization;
using ShardConsole.ControlPlane.Cli.Series;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>forecast: forecasts the series of a file.</summary>
internal static class ForecastCommand
{
    /// <summary>Series that are worked on together.</summary>
    private const int BatchSeries = 64;

    private const int MostHorizon = 10_000;

    /// <summary>The command.</summary>
    /// <param name="error">Where it says what it refused.</param>
    public static Command Create(TextWriter error)
    {
        var input = new Option<string>("--input") { Description = "CSV with series_id,timestamp,value or with one column per series, or Prometheus's query_range JSON; plain, gzip or zstd", Required = true };
        var horizon = new Option<int>("--horizon") { Description = $"Steps to forecast, 1..{MostHorizon}", Required = true };
        var output = new Option<string>("--output") { Description = "CSV to write: series_id,step,forecast,q05,q10,q25,q50,q75,q90,q95", Required = true };
        var model = new Option<string>("--model") { Description = $"auto (the ensemble) or one model: {string.Join(", ", Experts.Choices)}", DefaultValueFactory = _ => Experts.Auto };
        var events = new Option<string?>("--events") { Description = "Known events: iCalendar, or CSV with name,series,rule,minutes,factor,zone. Rules: " + EventRule.Forms + "; factor: a number or learn" };
        var zone = new Option<string>("--zone") { Description = "IANA time zone of the daily and weekly patterns", DefaultValueFactory = _ => "UTC" };
        var inputZone = new Option<string?>("--input-zone") { Description = "IANA time zone of times that have no offset. Default: --zone" };
        var columns = new Option<string>("--columns")
        {
            Description = "The input's columns in order, such as series,timestamp,-,value (- skips one), or by name, such as series=host,value=cpu",
            DefaultValueFactory = _ => "",
        };
        var timeFormat = FileFlags.TimeFormat();
        var mark = new Option<DecimalMark>("--decimal") { Description = "Decimal mark of ambiguous numbers, such as 1,200", DefaultValueFactory = _ => default };
        var command = new Command("forecast", "Forecasts every series of a file.") { input, horizon, output, model, events, zone, inputZone, columns, timeFormat, mark };
        command.SetAction((parsed, cancellation) =>
        {
            var seasons = FileFlags.Zone("--zone", parsed.GetValue(zone)!);
            var reading = new ReadOptions
            {
                Columns = parsed.GetValue(columns)!,
                Zone = parsed.GetValue(inputZone) is { } name ? FileFlags.Zone("--input-zone", name) : seasons,
                TimeFormat = parsed.GetValue(timeFormat),
                Decimal = parsed.GetValue(mark),
            };
            var request = new Request(parsed.GetValue(input)!, parsed.GetValue(events), parsed.GetValue(output)!, parsed.GetValue(horizon), reading);
            return Task.Run(() => Run(request, parsed.GetValue(model)!, seasons, error, cancellation), CancellationToken.None);
        });
        return command;
    }

    private static int Run(Request request, string model, TimeZoneInfo zone, TextWriter error, CancellationToken cancellation)
    {
        var (input, events, output, horizon, reading) = request;
        var forced = Experts.NumberOf(model);
        if (forced is null && model != Experts.Auto)
        {
            throw new StartupException($"--model {model} is unknown; use {Experts.Auto}, {string.Join(", ", Experts.Choices)}.");
        }

        if (horizon is < 1 or > MostHorizon)
        {
            throw new StartupException($"--horizon {horizon} is outside 1..{MostHorizon}.");
        }

        if (SeriesHeader.Problem(reading.Columns) is { } problem)
        {
            throw new StartupException($"--columns {problem}");
        }

        using var source = UserFile.Open(input);
        if (new[] { input, events }.Any(path => path is { Length: > 0 } && Path.GetFullPath(path) == Path.GetFullPath(output)))
        {
            throw new StartupException($"--output {output} is the input; name another file.");
        }

        var (warnings, eventWarnings) = (new InputWarnings(), new InputWarnings());
        var calendar = events is null ? null : UserFile.Read(events, () =>
        {
            using var stream = UserFile.Open(events);
            return new SeriesEvents(new EventFile(stream, new EventDefaults(reading.Zone), eventWarnings), eventWarnings);
        });
        using var file = UserFile.Read(input, () => new InputFile(source, SeriesFile.MaxBytes, cancellation));
        var reader = new SeriesFile(file, reading, warnings);
        var cycles = new CycleSummary();

        // Written beside its place and moved there when it is whole: whoever finds the output finds all of it.
        var partial = IsStream(output) ? output : output + ".part";
        try
        {
            using (var writer = Create(output, partial))
            {
                var options = new StreamOptions { Forced = forced, Zone = zone };
                writer.WriteLine("series_id,step,forecast,q05,q10,q25,q50,q75,q90,q95");
                foreach (var batch in reader.Read(horizon).Chunk(BatchSeries))
                {
                    var known = calendar is null ? null : UserFile.Read(events!, () => calendar.Of(batch, horizon));
                    Array.ForEach(Forecast(batch, known, horizon, options, cycles, cancellation), writer.Write);
                }
            }

            if (partial != output)
            {
                File.Move(partial, output, overwrite: true);
            }
        }
        catch (InputException e)
        {
            throw new StartupException(e.In(input));
        }
        catch (OperationCanceledException)
        {
            throw new StartupException($"The forecast was cancelled; {output} was not written.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"--output {output} cannot be written: {e.Message}");
        }
        finally
        {
            if (partial != output && File.Exists(partial))
            {
                File.Delete(partial);
            }
        }

        calendar?.Finish();
        UserFile.Warn(error, input, warnings.ToList());
        UserFile.Warn(error, events ?? "", eventWarnings.ToList());
        if (partial != output)
        {
            // A stream may be the standard output itself.
            Console.WriteLine($"Read {reader.Summary}");
            cycles.WriteTo(Console.Out);
        }

        return 0;
    }

    private static string[] Forecast(
        ReadSeries[] batch, IReadOnlyList<CalendarEvent>[]? events, int horizon, StreamOptions options, CycleSummary cycles,
        CancellationToken cancellation)
    {
        var texts = new string[batch.Length];
        Parallel.For(
            0, batch.Length, new ParallelOptions { CancellationToken = cancellation, MaxDegreeOfParallelism = Environment.ProcessorCount },
            () => new StreamCore(options),
            (i, _, core) =>
            {
                var (name, state, last, step) = batch[i];
                var path = core.PathOf(horizon);
                if (events?[i] is { Count: > 0 } known && state.Length > 1)
                {
                    EventForecast.Fill(core, state, last, step, known, path, options.Zone);
                }
                else
                {
                    LocalForecast.Fill(core, state, last, step, options.Zone, path);
                }

                cycles.Add(name, path.Cycles);
                texts[i] = Text(name, path);
                return core;
            },
            _ => { });
        return texts;
    }

    // Pipes and devices take what comes, as /dev/stdout does, and must never be replaced by a file. They are links or have no length, as empty files, which have nothing to lose.
    private static bool IsStream(string output) => new FileInfo(output) is { Exists: true } known && (known.LinkTarget is not null || known.Length == 0);

    private static StreamWriter Create(string output, string partial)
    {
        try
        {
            return new StreamWriter(partial);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"--output {output} cannot be written: {e.Message}");
        }
    }

    private static string Text(string name, ForecastPath path)
    {
        var (text, written) = (new System.Text.StringBuilder(), CsvCell.Quoted(name));
        for (var h = 1; h <= path.Horizon; h++)
        {
            text.Append(written).Append(',').Append(h).Append(',').Append(CultureInfo.InvariantCulture, $"{path.Point[h - 1]:G7}");
            for (var q = 0; q < ForecastPath.Levels.Length; q++)
            {
                text.Append(',').Append(CultureInfo.InvariantCulture, $"{path.Quantile(h, q):G7}");
            }

            text.Append('\n');
        }

        return text.ToString();
    }

    private sealed record Request(string Input, string? Events, string Output, int Horizon, ReadOptions Reading);
}
