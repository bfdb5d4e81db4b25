using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>What the start of a query log holds, so that a wrong file is noticed before it is uploaded.</summary>
/// <param name="Summary">See <see cref="LogReader.Summary"/>.</param>
/// <param name="Failure">Why the file cannot be imported; null if its start can.</param>
internal sealed record LogSample(
    long Rows, long Rejected, IReadOnlyList<string> FirstRejected, string? Summary, IReadOnlyList<string> Warnings, string? Failure)
{
    /// <summary>How much of a file is looked at.</summary>
    public const int Bytes = 256 * 1024;

    private const int UnpackedBytes = 1 << 20;

    /// <summary>Its first lines, if it is delimited text.</summary>
    public LogPreview Preview { get; init; } = LogPreview.None;

    public bool IsTable => Preview.Lines.Count > 0;

    /// <param name="head">The file's first bytes.</param>
    /// <param name="isWhole">Nothing follows them.</param>
    public static LogSample Of(byte[] head, bool isWhole, ReadOptions? options = null)
    {
        var (text, failure) = Unpack(head, isWhole);
        if (failure is not null || (text.Length == 0 && !isWhole))
        {
            return new LogSample(0, 0, [], null, [], failure);
        }

        using var reader = new LogReader(new MemoryStream(text), options);
        var rows = reader.Read().Count();
        return new LogSample(rows, reader.Rejected, reader.FirstRejected, reader.Summary, reader.Warnings, reader.Failure)
        {
            Preview = reader.IsTable ? LogPreview.Of(text) : LogPreview.None,
        };
    }

    // Returns whole lines only.
    private static (byte[] Text, string? Failure) Unpack(byte[] head, bool isWhole)
    {
        using var text = new MemoryStream();
        try
        {
            using var file = new InputFile(new MemoryStream(head), LogReader.MaxBytes);
            var lines = new InputLines(file);
            while (text.Length < UnpackedBytes && lines.Read() is { } line && (isWhole || line.End.Length > 0))
            {
                text.Write(RawText.Encode(line.Text + line.End));
            }
        }
        catch (InputException e) when (isWhole || text.Length == 0)
        {
            return ([], e.Message);
        }
        catch (InputException)
        {
            // The start of a compressed file is always cut off.
        }

        return (text.ToArray(), null);
    }
}
