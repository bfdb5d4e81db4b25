using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Load;

/// <summary>What became of one post.</summary>
internal enum PostOutcome
{
    /// <summary>Taken, now or before.</summary>
    Delivered,

    /// <summary>Will never be taken: another cluster, or unreadable there.</summary>
    Refused,

    /// <summary>Not reached, or not able at the moment.</summary>
    Away,
}

/// <summary>
/// Posts the buffered reports to the control plane in order. After a failure it tries the next address, and pauses once all have failed.
/// </summary>
internal sealed partial class ReportClient(
    LoadOptions options, ReportBuffer buffer, ExpectedLoad expected, HttpClient http, IReadOnlyList<Uri> addresses, TimeProvider time,
    ILogger<ReportClient> log) : BackgroundService, IMetricsSource
{
    // A control plane that starts its own nodes listens only after them.
    private static readonly TimeSpan StartGrace = TimeSpan.FromSeconds(30);

    // A control plane learns of a node that has just joined only at its next poll.
    private static readonly TimeSpan JoinGrace = TimeSpan.FromSeconds(15);

    private readonly RecentReports recent = new(options);
    private Queue<LoadReport> repeats = new();
    private int current;
    private long delivered;
    private long refused;
    private long failed;
    private string told = "";

    private Uri Address => addresses[current];

    /// <summary>What a status says; null: no answer.</summary>
    internal static PostOutcome Judge(HttpStatusCode? status) => status switch
    {
        null => PostOutcome.Away,
        >= HttpStatusCode.OK and < HttpStatusCode.Ambiguous => PostOutcome.Delivered,

        // The key may be put right there without a restart here, and the limits of a moment pass.
        HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.NotFound or HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests => PostOutcome.Away,
        >= HttpStatusCode.InternalServerError => PostOutcome.Away,
        _ => PostOutcome.Refused,
    };

    /// <summary>Why a report was refused: the sentence of a problem (RFC 9457), or the status where the answer is none.</summary>
    internal static string Reason(HttpStatusCode status, ReadOnlySpan<byte> answer)
    {
        try
        {
            return JsonSerializer.Deserialize(answer, ReportJson.Default.Problem)?.Detail is { Length: > 0 } detail ? detail : $"HTTP {(int)status}";
        }
        catch (JsonException)
        {
            return $"HTTP {(int)status}";
        }
    }

    /// <summary>Pause after the given number of failures in a row, 1 and more.</summary>
    internal static TimeSpan Pause(LoadOptions options, int failures) =>
        TimeSpan.FromMilliseconds(Math.Min(options.RetryMaxMs, options.RetryMs * Math.Pow(2, Math.Min(failures - 1, 20))));

    /// <inheritdoc/>
    public IEnumerable<Metric> Metrics()
    {
        yield return Metric.Counter("shardconsole_reports_delivered_total", "Load reports that the control plane accepted.", Volatile.Read(ref delivered));
        yield return Metric.Counter("shardconsole_reports_refused_total", "Load reports that the control plane rejected permanently.", Volatile.Read(ref refused));
        yield return Metric.Counter("shardconsole_reports_failed_posts_total", "Failed attempts to send a load report.", Volatile.Read(ref failed));
        yield return Metric.Counter("shardconsole_reports_dropped_total", "Load reports dropped because the buffer was full.", buffer.Dropped);
        yield return Metric.Gauge("shardconsole_reports_waiting", "Load reports buffered for the control plane.", buffer.Count);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var (failures, warnings, loggedReason, began) = (0, 0, "", time.GetTimestamp());
        try
        {
            while (true)
            {
                if (!repeats.TryPeek(out var report) && !buffer.TryPeek(out report))
                {
                    await buffer.WaitAsync(stoppingToken);
                    continue;
                }

                var (status, reason) = await PostAsync(report, stoppingToken);
                var outcome = Judge(status);
                if (outcome == PostOutcome.Away)
                {
                    Interlocked.Increment(ref failed);
                    failures++;
                    var isStarting = delivered == 0 && reason.Length == 0 && status is null or HttpStatusCode.ServiceUnavailable
                        && time.GetElapsedTime(began) < StartGrace;
                    if (!isStarting && (++warnings <= addresses.Count || (reason.Length > 0 && reason != loggedReason)))
                    {
                        loggedReason = reason;
                        var answer = status?.ToString() ?? (reason.Length > 0 ? reason : "no answer");
                        Away(log, Address, answer, options.BufferedReports);
                    }

                    // The control plane ignores a report that it already has.
                    (repeats, current) = (new Queue<LoadReport>(recent.All), (current + 1) % addresses.Count);
                    if (failures % addresses.Count == 0)
                    {
                        await Task.Delay(Pause(options, failures / addresses.Count), time, stoppingToken);
                    }

                    continue;
                }

                if (repeats.TryDequeue(out _))
                {
                    continue;
                }

                Note(outcome, reason, warnings, isJoining: delivered == 0 && time.GetElapsedTime(began) < JoinGrace);
                (failures, warnings) = (0, 0);
                buffer.Remove(report);
                recent.Add(report, hasBacklog: buffer.Count > 0);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Asked to stop; what still waits is a gap.
        }
    }

    private void Note(PostOutcome outcome, string reason, int failures, bool isJoining)
    {
        if (outcome == PostOutcome.Delivered)
        {
            Interlocked.Increment(ref delivered);
            if (failures > 0)
            {
                Back(log, Address, buffer.Count);
            }
        }
        else
        {
            Interlocked.Increment(ref refused);
            if (reason != told && !isJoining)
            {
                // Once a second it would be the same.
                told = reason;
                Refused(log, Address, reason);
            }
        }
    }

    private async Task<(HttpStatusCode? Status, string Reason)> PostAsync(LoadReport report, CancellationToken stopping)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(options.PostTimeoutMs);
        using var content = new ByteArrayContent(Body(report with { SentUnixMs = time.GetUtcNow().ToUnixTimeMilliseconds() }));
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        content.Headers.ContentEncoding.Add("gzip");
        try
        {
            using var answer = await http.PostAsync(new Uri(Address, AdminRoutes.LoadIntake.TrimStart('/')), content, limit.Token);
            buffer.RefusesSamples = answer.IsSuccessStatusCode ? answer.Headers.Contains(AdminRoutes.NoKeyNamesHeader) : buffer.RefusesSamples;
            if (answer.StatusCode == HttpStatusCode.OK && JsonSerializer.Deserialize(await answer.Content.ReadAsByteArrayAsync(limit.Token), ReportJson.Default.LoadOutlook) is { } outlook)
            {
                expected.Note(outlook);
            }

            return (answer.StatusCode, Judge(answer.StatusCode) == PostOutcome.Refused ? Reason(answer.StatusCode, await answer.Content.ReadAsByteArrayAsync(limit.Token)) : "");
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !stopping.IsCancellationRequested))
        {
            return (null, e is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } ? $"TLS handshake failed: {e.GetBaseException().Message}" : "");
        }
        catch (JsonException)
        {
            // It was taken; what is expected stays as it was said before.
            return (HttpStatusCode.OK, "");
        }
    }

    private static byte[] Body(LoadReport report)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Fastest))
        {
            JsonSerializer.Serialize(gzip, report, ReportJson.Default.LoadReport);
        }

        return bytes.ToArray();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The control plane at {Address} is not accepting load reports ({Answer}); buffering up to {Limit}")]
    private static partial void Away(ILogger logger, Uri? address, string answer, int limit);

    [LoggerMessage(Level = LogLevel.Information, Message = "The control plane at {Address} accepts load reports again; {Waiting} are buffered")]
    private static partial void Back(ILogger logger, Uri? address, int waiting);

    [LoggerMessage(Level = LogLevel.Error, Message = "The control plane at {Address} rejects this node's load reports: {Reason}")]
    private static partial void Refused(ILogger logger, Uri? address, string reason);

    internal sealed record Problem(string? Detail);
}
