using ShardConsole.ControlPlane.Platform.QueryLogs;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>What the beginning of a query log holds: enough to see that it is the right file before all of it is sent.</summary>
/// <param name="Rows">Requests that were understood.</param>
/// <param name="FirstRejected">Lines that were not, each with its reason; the first of them.</param>
/// <param name="From">Earliest time; null without a row.</param>
/// <param name="WriteShare">0..1.</param>
/// <param name="Failure">Why the file cannot be imported; null where it can, as far as was looked.</param>
internal sealed record LogSample(long Rows, long Rejected, IReadOnlyList<string> FirstRejected, DateTimeOffset? From, DateTimeOffset? To, int Keys, double WriteShare, string? Failure)
{
    /// <summary>Its first lines, for a mapping by hand.</summary>
    public LogPreview Preview { get; init; } = LogPreview.Of([]);

    /// <summary>How much of a file is looked at.</summary>
    public const int Bytes = 256 * 1024;

    /// <summary>Looks at the first bytes of a file, plain or gzip.</summary>
    /// <param name="head">The bytes.</param>
    /// <param name="isWhole">There is nothing behind them.</param>
    /// <param name="columns">What the columns hold, where somebody said it.</param>
    public static LogSample Of(byte[] head, bool isWhole, LogColumns? columns = null)
    {
        // The last line may be cut in the middle: it would be a wrong one.
        var end = isWhole ? head.Length : Array.LastIndexOf(head, (byte)'\n') + 1;
        var isGzip = head is [0x1F, 0x8B, ..];
        var length = isGzip || end == 0 ? head.Length : end;
        using var reader = new LogReader(new MemoryStream(head, 0, length), columns);
        var requests = reader.Read().ToList();

        // Cut off is what every gzip file is here that goes on.
        var failure = isGzip && !isWhole ? null : reader.Failure;
        return new LogSample(
            reader.Rows, reader.Rejected, [.. reader.FirstRejected], requests.Count > 0 ? requests.Min(r => r.At) : null, requests.Count > 0 ? requests.Max(r => r.At) : null,
            requests.Select(r => r.Key).Distinct(StringComparer.Ordinal).Count(), requests.Count > 0 ? requests.Average(r => r.IsWrite ? 1.0 : 0) : 0, failure)
        {
            Preview = LogPreview.Of(LogReader.FirstLines(new MemoryStream(head, 0, length), LogPreview.Rows)),
        };
    }
}
