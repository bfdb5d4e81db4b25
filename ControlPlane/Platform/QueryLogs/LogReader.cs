using System.IO.Compression;
using System.Text;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>
/// Reads a request log line by line: CSV of timestamp,key,op, plain or gzip, with or without a heading; columns may come in another order where a heading or the caller names them. Lines that cannot be understood are
/// counted, the first of them kept with the reason. For one reader; the stream is disposed with it.
/// </summary>
internal sealed class LogReader : IDisposable
{
    /// <summary>Longest line, characters.</summary>
    public const int MaxLineLength = 65_536;

    /// <summary>Rejected lines that are kept.</summary>
    public const int KeptRejects = 20;

    /// <summary>Lines without a single good one after which the file counts as no CSV.</summary>
    public const int PatienceLines = 1000;

    private const int ShownCharacters = 120;

    private readonly Stream source;
    private readonly LineReader lines;
    private readonly List<string> firstRejected = [];
    private readonly LogColumns? given;
    private LogLineParser parser;

    /// <summary>Reads from a stream that can seek.</summary>
    /// <param name="source">The file.</param>
    /// <param name="columns">What the columns hold; null: what the first line says, or timestamp,key,op.</param>
    public LogReader(Stream source, LogColumns? columns = null)
    {
        this.source = source;
        given = columns;
        parser = new LogLineParser(columns ?? LogColumns.Default);
        lines = Lines(source);
    }

    /// <summary>Good lines so far.</summary>
    public long Rows { get; private set; }

    /// <summary>Bad lines so far.</summary>
    public long Rejected { get; private set; }

    /// <summary>"line 17: reason: text" of the first bad lines.</summary>
    public IReadOnlyList<string> FirstRejected => firstRejected;

    /// <summary>Bytes of the file read so far (compressed ones, where it is compressed).</summary>
    public long BytesRead => source.Position;

    /// <summary>Bytes of the file.</summary>
    public long BytesTotal => source.Length;

    /// <summary>Why the file as a whole cannot be used; null while it can. Set when <see cref="Read"/> has ended.</summary>
    public string? Failure { get; private set; }

    /// <summary>The requests in the order of the file. Ends early when the file turns out to be no CSV; see <see cref="Failure"/>.</summary>
    public IEnumerable<LoggedRequest> Read()
    {
        for (long number = 1; Next() is { } line; number++)
        {
            if (number == 1 && IsHeading(line))
            {
                continue;
            }

            if (line.Length == 0)
            {
                continue;
            }

            if (parser.Parse(line, out var request) is not { } reason)
            {
                Rows++;
                yield return request;
                continue;
            }

            Reject(number, line, reason);
            if (Rows == 0 && Rejected >= PatienceLines)
            {
                Failure = $"None of the first {PatienceLines} lines is {Expected}: this is no CSV of requests. First: {firstRejected[0]}";
                yield break;
            }
        }

        Failure ??= Rows > 0 ? null
            : Rejected == 0 ? "The file is empty."
            : $"No line of the file is {Expected}: this is no CSV of requests. First: {firstRejected[0]}";
    }

    /// <summary>The first lines of a file that hold something, at most so many; fewer where it is damaged.</summary>
    public static IReadOnlyList<string> FirstLines(Stream source, int count)
    {
        using var lines = Lines(source);
        var found = new List<string>();
        try
        {
            while (found.Count < count && lines.Read() is { } line)
            {
                if (line.Length > 0)
                {
                    found.Add(line);
                }
            }
        }
        catch (InvalidDataException)
        {
            // Read says so of the file as a whole.
        }

        return found;
    }

    /// <inheritdoc/>
    public void Dispose() => lines.Dispose();

    private static LineReader Lines(Stream source)
    {
        Span<byte> magic = stackalloc byte[2];
        var isGzip = source.ReadAtLeast(magic, 2, throwOnEndOfStream: false) == 2 && magic[0] == 0x1F && magic[1] == 0x8B;
        source.Position = 0;
        return new LineReader(new StreamReader(isGzip ? new GZipStream(source, CompressionMode.Decompress) : source, Encoding.UTF8, true, 1 << 16), MaxLineLength);
    }

    private string Expected => given?.ToString() ?? "timestamp,key,op";

    // Where the columns are given, a first line that is no request is the heading that they stand in for.
    private bool IsHeading(string line)
    {
        if (given is not null)
        {
            return parser.Parse(line, out _) is not null;
        }

        if (LogColumns.OfHeading(line) is not { } named)
        {
            return false;
        }

        parser = new LogLineParser(named);
        return true;
    }

    private string? Next()
    {
        try
        {
            return lines.Read();
        }
        catch (InvalidDataException e)
        {
            Failure = $"The gzip data are damaged or cut off after {Rows} rows, so this is not the whole log: get the file again. ({e.Message})";
            return null;
        }
    }

    private void Reject(long number, string line, string reason)
    {
        Rejected++;
        if (firstRejected.Count < KeptRejects)
        {
            var shown = new string([.. line.Take(ShownCharacters).Select(c => char.IsControl(c) ? '?' : c)]);
            firstRejected.Add(string.Create(System.Globalization.CultureInfo.InvariantCulture, $"line {number}: {reason}: {shown}"));
        }
    }
}
