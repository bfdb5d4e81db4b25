using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>replay: sends a request log to a cluster through the Redis protocol.</summary>
internal static class ReplayCommand
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var file = FileFlags.Log();
        var endpoint = new Option<string[]>("--endpoint") { Description = "host:port of a node; may be repeated. Default: 127.0.0.1:7001", AllowMultipleArgumentsPerToken = true };
        var speedUp = new Option<double>("--speed-up") { Description = "Log seconds per real second", DefaultValueFactory = _ => 1 };
        var amplify = new Option<int>("--amplify") { Description = "Repeat each request on this many derived keys of the same slot", DefaultValueFactory = _ => 1 };
        var spread = new Option<double>("--spread") { Description = "Log seconds over which the repetitions of a request are spread; 0 sends them at once" };
        var writeShare = new Option<double>("--write-share") { Description = "Share of the reads to send as writes, 0..1" };
        var valueBytes = new Option<int>("--value-bytes") { Description = "Size of written values, in bytes", DefaultValueFactory = _ => 100 };
        var workers = new Option<int>("--workers") { Description = "Requests in flight", DefaultValueFactory = _ => 64 };
        var connections = new Option<int>("--connections") { Description = "Connections to each node", DefaultValueFactory = _ => 2 };
        var retrySeconds = new Option<double>("--retry-seconds") { Description = "How long a request is retried, in seconds", DefaultValueFactory = _ => 30 };
        var noVerify = new Option<bool>("--no-verify") { Description = "Do not read the written keys back at the end" };
        var overwrite = new Option<bool>("--overwrite") { Description = "Replay into a cluster that is not empty, replacing its values" };
        var from = new Option<string?>("--from") { Description = "Only requests at or after this log time" };
        var to = new Option<string?>("--to") { Description = "Only requests before this log time" };
        var (columns, zone, timeFormat) = (FileFlags.LogColumns(), FileFlags.LogZone(), FileFlags.TimeFormat());
        var json = new Option<bool>("--json") { Description = "Print the report as one line of JSON" };
        var command = new Command("replay", "Sends a query log to a cluster and reports rate, latencies, errors and lost writes.")
        {
            file, endpoint, speedUp, amplify, spread, writeShare, valueBytes, workers, connections, retrySeconds, noVerify, overwrite,
            from, to, columns, zone, timeFormat, json,
        };
        command.SetAction((parsed, cancellation) =>
        {
            var endpoints = parsed.GetValue(endpoint) is { Length: > 0 } given ? given : ["127.0.0.1:7001"];
            var reading = new ReadOptions
            {
                Columns = parsed.GetValue(columns)!,
                Zone = FileFlags.Zone("--zone", parsed.GetValue(zone)!),
                TimeFormat = parsed.GetValue(timeFormat),
            };
            var options = new ReplayOptions
            {
                Endpoints = endpoints,
                Password = Environment.GetEnvironmentVariable(OwnVariables.ClientPassword),
                SpeedUp = parsed.GetValue(speedUp),
                Amplify = parsed.GetValue(amplify),
                SpreadSeconds = parsed.GetValue(spread),
                WriteShare = parsed.GetValue(writeShare),
                ValueBytes = parsed.GetValue(valueBytes),
                Workers = parsed.GetValue(workers),
                Connections = parsed.GetValue(connections),
                RetrySeconds = parsed.GetValue(retrySeconds),
                Verify = !parsed.GetValue(noVerify),
                Overwrite = parsed.GetValue(overwrite),
                From = Time("--from", parsed.GetValue(from), reading),
                To = Time("--to", parsed.GetValue(to), reading),
            };
            return RunAsync(parsed.GetValue(file)!, reading, options, parsed.GetValue(json), cancellation);
        });
        return command;
    }

    /// <summary>0: all acknowledged and found again; 1: errors or losses, or a file that is no log.</summary>
    private static async Task<int> RunAsync(string file, ReadOptions reading, ReplayOptions options, bool json, CancellationToken cancellation)
    {
        if (options.Problems().FirstOrDefault() is { } problem)
        {
            throw new StartupException(problem);
        }

        if (LogColumns.Problem(reading.Columns) is { } wrong)
        {
            throw new StartupException($"--columns {wrong}");
        }

        // The buffer is filled before the replay's clock starts.
        using var reader = new LogReader(UserFile.Open(file), reading);
        var order = new TimeOrder();
        using var requests = order.Sort(reader.Read().TakeWhile(_ => !cancellation.IsCancellationRequested)).GetEnumerator();
        var hasRequest = requests.MoveNext();
        if (reader.Failure is not null)
        {
            await Console.Error.WriteLineAsync(reader.Failure);
            return 1;
        }

        (DateTimeOffset First, DateTimeOffset Last)? seen = null;
        ReplayReport report;
        try
        {
            report = await new ReplayRunner(options, TimeProvider.System).RunAsync(
                Seen(), (sent, at, behind) => Progress(string.Create(CultureInfo.InvariantCulture, $"{sent} sent, log time {at:u}, {behind:0.0} s behind")), cancellation);
        }
        catch (StackExchange.Redis.RedisConnectionException)
        {
            // Its own words are advice for programmers.
            throw new StartupException(
                $"No node answers at {string.Join(", ", options.Endpoints)}. Name a running node with --endpoint. "
                + $"If it has a password, set {OwnVariables.ClientPassword}.");
        }
        catch (ClusterSilentException e)
        {
            await Console.Error.WriteLineAsync(e.Message);
            return 1;
        }

        if (reader.Failure is not null)
        {
            await Console.Error.WriteLineAsync(reader.Failure);
            return 1;
        }

        if (report.Requests == 0 && seen is { } log && !cancellation.IsCancellationRequested)
        {
            throw new StartupException($"There is nothing to send: {options.Misses(log.First, log.Last)}");
        }

        if (reader.Rejected > 0)
        {
            Progress(string.Create(CultureInfo.InvariantCulture, $"{reader.Rejected} lines rejected; first: {reader.FirstRejected[0]}"));
        }

        UserFile.Warn(Console.Error, file, order.Late == 0 ? reader.Warnings
            : [.. reader.Warnings, $"{order.Late} requests were too far out of order and were sent late; sort the log by time."]);
        Progress($"Read {reader.Summary}");
        Console.WriteLine(json ? JsonSerializer.Serialize(report, Json) : report.ToTable());
        return report.Errors == 0 && report.Lost == 0 ? 0 : 1;

        IEnumerable<LoggedRequest> Seen()
        {
            for (; hasRequest; hasRequest = requests.MoveNext())
            {
                seen = (seen?.First ?? requests.Current.At, requests.Current.At);
                yield return requests.Current;
            }
        }
    }

    // Beside the report, which may be piped elsewhere.
    private static void Progress(string text) => Console.Error.WriteLine(text);

    private static DateTimeOffset? Time(string flag, string? text, ReadOptions reading) =>
        text is null ? null
        : new TimeColumn(reading.Zone, reading.TimeFormat).TryParse(text, out var time) ? time.At
        : throw new StartupException($"{flag} {text} is not a time. Write it like 2026-03-01T10:05:00Z.");
}
