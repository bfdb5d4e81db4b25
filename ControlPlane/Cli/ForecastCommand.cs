using System.CommandLine;
using System.Globalization;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>forecast: forecasts the series of a CSV file. Reads and writes as a stream; memory holds one batch of series.</summary>
internal static class ForecastCommand
{
    /// <summary>Series that are worked on together.</summary>
    private const int BatchSeries = 64;

    private const int MostHorizon = 10_000;

    /// <summary>The command.</summary>
    /// <param name="error">Where it says what it refused.</param>
    public static Command Create(TextWriter error)
    {
        var input = new Option<string>("--input") { Description = "CSV of series_id,timestamp_utc_iso8601,value in regular steps, a series' rows together", Required = true };
        var horizon = new Option<int>("--horizon") { Description = $"Steps to forecast, 1..{MostHorizon}", Required = true };
        var output = new Option<string>("--output") { Description = "CSV to write: series_id,step,forecast,q05,q10,q25,q50,q75,q90,q95", Required = true };
        var model = new Option<string>("--model") { Description = $"auto (the ensemble) or one model: {string.Join(", ", Experts.Switches)}", DefaultValueFactory = _ => Experts.Auto };
        var events = new Option<string?>("--events") { Description = "CSV of name,series,rule,minutes,factor,zone: announced events. Rules: " + EventRule.Forms + "; factor: a number or learn" };
        var zone = new Option<string>("--zone") { Description = "IANA time zone of the daily and weekly patterns", DefaultValueFactory = _ => "UTC" };
        var command = new Command("forecast", "Forecasts every series of a CSV file.") { input, horizon, output, model, events, zone };
        command.SetAction((parsed, cancellation) => Task.Run(() => Run(
            parsed.GetValue(input)!, parsed.GetValue(horizon), parsed.GetValue(output)!, parsed.GetValue(model)!, parsed.GetValue(events), parsed.GetValue(zone)!, error, cancellation), CancellationToken.None));
        return command;
    }

    private static int Run(string input, int horizon, string output, string model, string? events, string zoneName, TextWriter error, CancellationToken cancellation)
    {
        var forced = Experts.NumberOf(model);
        if (forced is null && model != Experts.Auto)
        {
            throw new StartupException($"--model {model} is not known; it is {Experts.Auto}, {string.Join(", ", Experts.Switches)}.");
        }

        if (horizon is < 1 or > MostHorizon)
        {
            throw new StartupException($"--horizon {horizon} is outside 1..{MostHorizon}.");
        }

        if (!TimeZones.TryFind(zoneName, out var zone))
        {
            throw new StartupException($"--zone {zoneName} {TimeZones.NotFound}");
        }

        var options = new StreamOptions { Forced = forced, Zone = zone };
        var cycles = new CycleSummary();
        var calendar = events is null ? CalendarFile.None : CalendarFile.Read(events);
        using var reader = SeriesFile.Open(input);
        if (Path.GetFullPath(input) == Path.GetFullPath(output))
        {
            throw new StartupException($"--output {output} is the input; name another file.");
        }

        // Written beside its place and moved there when it is whole: whoever finds the output finds all of it.
        var partial = IsStream(output) ? output : output + ".part";
        try
        {
            using (var writer = Create(output, partial))
            {
                Write(reader, writer, horizon, options, calendar, cycles, cancellation);
            }

            if (partial != output)
            {
                File.Move(partial, output, overwrite: true);
            }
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

        if (reader.Refused > 0)
        {
            error.WriteLine($"{input}: {reader.Refused} values were negative or not a finite number (the first in line {reader.FirstRefused}); they are taken as gaps.");
        }

        if (partial != output)
        {
            // A stream may be the standard output itself.
            cycles.WriteTo(Console.Out);
        }

        return 0;
    }

    private static void Write(SeriesFile reader, StreamWriter writer, int horizon, StreamOptions options, CalendarFile calendar, CycleSummary cycles, CancellationToken cancellation)
    {
        writer.WriteLine("series_id,step,forecast,q05,q10,q25,q50,q75,q90,q95");
        foreach (var batch in reader.Read(horizon).Chunk(BatchSeries))
        {
            var texts = new string[batch.Length];
            Parallel.For(
                0, batch.Length, new ParallelOptions { CancellationToken = cancellation, MaxDegreeOfParallelism = Environment.ProcessorCount },
                () => new StreamCore(options),
                (i, _, core) =>
                {
                    var (name, state, last, step) = batch[i];
                    var path = core.PathOf(horizon);
                    var known = calendar.Of(name);
                    if (known.Count > 0 && state.Length > 1)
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
            foreach (var text in texts)
            {
                writer.Write(text);
            }
        }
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
        var (text, written) = (new System.Text.StringBuilder(), SheetRow.Field(name));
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
}
