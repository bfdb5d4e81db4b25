using System.Globalization;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>
/// Reads a request log in any supported format, which it detects. Lines that cannot be read are counted, and the first are kept with the
/// reason. The stream is disposed with the reader.
/// </summary>
internal sealed class LogReader(Stream source, ReadOptions? options = null, CancellationToken cancellation = default) : IDisposable
{
    /// <summary>Limit of a log's unpacked size.</summary>
    public const long MaxBytes = 1L << 40;

    public const int KeptRejects = 20;

    /// <summary>A file that starts with this many bad lines is no log.</summary>
    public const int PatienceLines = 1000;

    private const int FormatLines = 50;
    private const int ShownCharacters = 120;
    private const int NamedOperations = 5;

    /// <summary>How far a row may be out of order without being taken for a change of clocks.</summary>
    private static readonly TimeSpan Disorder = TimeSpan.FromMinutes(5);

    private readonly ReadOptions options = options ?? new ReadOptions();
    private readonly InputWarnings warnings = new();
    private readonly List<string> firstRejected = [];
    private readonly List<string> unknownOperations = [];
    private InputFile? file;
    private ILogFormat? format;
    private TimeColumn? times;
    private DateTimeOffset? first;
    private DateTimeOffset? previous;

    /// <summary>Requests so far. A command counts once for each of its keys.</summary>
    public long Rows => Totals.Reads + Totals.Writes;

    public LogTotals Totals { get; } = new();

    /// <summary>Bad lines so far.</summary>
    public long Rejected { get; private set; }

    /// <summary>"line 17: reason: text" of the first bad lines.</summary>
    public IReadOnlyList<string> FirstRejected => firstRejected;

    /// <summary>Bytes read so far of the file as it is stored.</summary>
    public long BytesRead => file?.BytesRead ?? 0;

    /// <summary>Bytes of the file; of a pipe, those read so far.</summary>
    public long BytesTotal => source.CanSeek ? source.Length : BytesRead;

    /// <summary>Why the file as a whole cannot be used, or null. Set when <see cref="Read"/> has ended.</summary>
    public string? Failure { get; private set; }

    /// <summary>Whether the file is delimited text, whose columns can be listed by hand.</summary>
    public bool IsTable { get; private set; }

    /// <summary>What was assumed so far.</summary>
    public IReadOnlyList<string> Warnings => unknownOperations.Count == 0 ? warnings.ToList() :
    [
        .. warnings.ToList(),
        $"unknown operations count as reads: {string.Join(", ", unknownOperations.Select(name => RawText.Excerpt(name, 20)))}."
            + (IsTable ? $" If these are not operations, list the columns with {options.Option("--columns")}." : ""),
    ];

    /// <summary>What was understood so far: format, columns, span, zone, keys, reads and writes. Null without a request.</summary>
    public string? Summary => Rows == 0 ? null : string.Create(
        CultureInfo.InvariantCulture, $"{format!.Description}, {Totals.First:u} to {Totals.Last:u}, {times!.ZoneText}: {Totals}.");

    /// <summary>The requests in the order of the file. Ends early on a <see cref="Failure"/>.</summary>
    public IEnumerable<LoggedRequest> Read()
    {
        while (Next() is { } entry)
        {
            if (Validate(entry, out var at) is { } reason)
            {
                Reject(entry, reason);
                if (Rows == 0 && Rejected >= PatienceLines)
                {
                    break;
                }

                continue;
            }

            Totals.WithoutKey += entry.Keys.Length == 0 ? 1 : 0;
            foreach (var (key, isWrite) in entry.Keys)
            {
                var request = new LoggedRequest(at, key, isWrite, entry.Client);
                Totals.Add(request);
                yield return request;
            }
        }

        var advice = IsTable ? $"If the columns differ, list them with {options.Option("--columns")}. " : "";
        Failure ??= Rows > 0 ? null
            : Rejected > 0 ? $"No request could be read as {format!.Description}. {advice}First error: {firstRejected[0]}"
            : Totals.WithoutKey > 0 ? "The log has no command with a key."
            : BytesRead > 0 ? "The file has no requests: it holds at most a header and blank lines." : "The file is empty.";
    }

    public void Dispose()
    {
        file?.Dispose();
        source.Dispose();
    }

    private LogEntry? Next()
    {
        try
        {
            return (format ?? Open()).Read();
        }
        catch (InputException e)
        {
            Failure = e.Message;
            return null;
        }
    }

    private ILogFormat Open()
    {
        file = new InputFile(source, MaxBytes, cancellation);
        var lines = new InputLines(file);
        var sample = lines.Ahead().Take(FormatLines).Select(line => line.Text).ToList();
        bool Is(Func<string, bool> matches) => sample.Count > 0 && 2 * sample.Count(matches) >= sample.Count;

        // A list of columns overrides the detection, except for MONITOR, whose keys no list can describe.
        if (Is(MonitorLine.Matches))
        {
            format = new LineLog(lines, MonitorLine.Description, MonitorLine.Parse);
        }
        else if (!options.HasColumnList && (Is(JsonLog.Matches) || (sample is ["[" or "{", ..] && sample.Exists(JsonLog.Matches))))
        {
            format = JsonLog.Open(lines, options, warnings);
        }
        else if (!options.HasColumnList && Is(AccessLogLine.Matches))
        {
            format = new LineLog(lines, AccessLogLine.Description, AccessLogLine.Parse);
        }
        else
        {
            IsTable = true;
            format = new TableLog(lines, options, warnings);
        }

        times = TimeColumn.Detect(format.Ahead().Select(entry => (entry.Line, entry.Time)), options, hasDailyRows: false, warnings);
        return format;
    }

    // Returns why the entry is rejected, or null.
    private string? Validate(in LogEntry entry, out DateTimeOffset at)
    {
        at = default;
        if (entry.Problem is not null)
        {
            return entry.Problem;
        }

        if (!times!.TryParse(entry.Time, out var time) || time.At.Year is < 1970 or > 2100)
        {
            return "the timestamp is not a date of the years 1970 to 2100";
        }

        if (entry.Keys is [{ Key: "" }] || entry.Operation.Length == 0)
        {
            return entry.Operation.Length == 0 ? "the operation is empty" : "the key is empty";
        }

        if (time.IsSkipped || time.Repeat > TimeSpan.Zero)
        {
            warnings.Add(entry.Line, time.IsSkipped
                ? $"this time does not exist in {options.Zone.Id}, where clocks go forward; check {options.Option("--zone")}"
                : $"this time occurs twice in {options.Zone.Id}, where clocks go back; the order of the rows decided");
        }

        if (unknownOperations.Count < NamedOperations && !Operations.IsKnown(entry.Operation)
            && !unknownOperations.Contains(entry.Operation))
        {
            unknownOperations.Add(entry.Operation);
        }

        // Of two instants, take the one that continues the log's direction.
        var isLater = previous < first ? time.At + time.Repeat <= previous + Disorder : time.At < previous - Disorder;
        previous = at = isLater ? time.At + time.Repeat : time.At;
        first ??= at;
        return null;
    }

    private void Reject(in LogEntry entry, string reason)
    {
        Rejected++;
        if (firstRejected.Count < KeptRejects)
        {
            firstRejected.Add($"line {entry.Line}: {reason}: {RawText.Excerpt(entry.Text, ShownCharacters)}");
        }
    }
}
