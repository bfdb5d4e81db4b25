namespace ShardConsole.ControlPlane.Platform.Tables;

/// <param name="Number">From 1.</param>
/// <param name="Text">See <see cref="RawText"/>. Of a line that is too long, only its start.</param>
/// <param name="End">LF, CRLF, CR, or empty at the end of the file.</param>
internal readonly record struct TextLine(long Number, string Text, string End)
{
    public bool IsTooLong => Text.Length > InputLines.MaxLength;

    /// <summary>Blank, or the code fence of text that was copied from Markdown.</summary>
    public bool IsBlank => !IsTooLong && (string.IsNullOrWhiteSpace(Text) || Text.StartsWith("```", StringComparison.Ordinal));
}

/// <summary>The lines of a file, with a bounded look ahead for detecting its format.</summary>
internal sealed class InputLines(InputFile file)
{
    /// <summary>Longest line, in characters.</summary>
    public const int MaxLength = 65_536;

    /// <summary>A longer line ends the file, instead of being skipped.</summary>
    public const int MaxSkippedBytes = 64 << 20;

    public const string TooLong = "longer than 65536 characters";

    private const int MaxAheadLines = 100_000;
    private const int MaxAheadCharacters = 4 << 20;

    // Holds any line within the limit: a character has at most three bytes.
    private readonly char[] buffer = new char[4 * MaxLength];
    private readonly List<TextLine> ahead = [];
    private int aheadStart;
    private int aheadCharacters;
    private int start;
    private int end;
    private bool isOver;
    private long number;

    /// <summary>The next line; null after the last.</summary>
    /// <exception cref="InputException">The file is damaged or exceeds a limit.</exception>
    public TextLine? Read()
    {
        if (aheadStart == ahead.Count)
        {
            return Next();
        }

        var line = ahead[aheadStart++];
        aheadCharacters -= line.Text.Length;
        if (aheadStart > ahead.Count / 2)
        {
            ahead.RemoveRange(0, aheadStart);
            aheadStart = 0;
        }

        return line;
    }

    /// <summary>A line that is yet to be read, from 0. Null past the end or past the look ahead.</summary>
    /// <exception cref="InputException">The file is damaged or exceeds a limit.</exception>
    public TextLine? Peek(int offset)
    {
        while (aheadStart + offset >= ahead.Count)
        {
            if (offset >= MaxAheadLines || aheadCharacters > MaxAheadCharacters || Next() is not { } line)
            {
                return null;
            }

            ahead.Add(line);
            aheadCharacters += line.Text.Length;
        }

        return ahead[aheadStart + offset];
    }

    /// <summary>The lines that are yet to be read and are not blank, as far as the look ahead goes.</summary>
    public IEnumerable<TextLine> Ahead()
    {
        for (var offset = 0; Peek(offset) is { } line; offset++)
        {
            if (!line.IsBlank)
            {
                yield return line;
            }
        }
    }

    // StreamReader.ReadLine has no limit, and drops the line break, which may be part of a quoted key.
    private TextLine? Next()
    {
        string? cut = null;
        for (var skipped = 0; ; Fill())
        {
            var rest = buffer.AsSpan(start, end - start);
            var length = rest.IndexOfAny('\r', '\n');

            // A CR at the end of the buffer may be the first half of CRLF.
            if (length >= 0 && (rest[length] == '\n' || length + 1 < rest.Length || isOver))
            {
                var ending = rest[length] == '\n' ? "\n" : rest[length..].StartsWith("\r\n") ? "\r\n" : "\r";
                start += length + ending.Length;
                return new TextLine(++number, cut ?? Decode(rest[..length]), ending);
            }

            if (isOver)
            {
                start = end;
                return rest.IsEmpty ? null : new TextLine(++number, cut ?? Decode(rest), "");
            }

            if (rest.Length == buffer.Length)
            {
                cut ??= Decode(rest);
                (start, skipped) = (end - 1, skipped + rest.Length);
                if (skipped > MaxSkippedBytes)
                {
                    throw new InputException(number + 1, TooLong);
                }
            }
        }
    }

    private string Decode(ReadOnlySpan<char> line)
    {
        var text = file.Decode(line.ToString());
        return text.Length > MaxLength ? text[..(MaxLength + 1)] : text;
    }

    private void Fill()
    {
        buffer.AsSpan(start, end - start).CopyTo(buffer);
        (start, end) = (0, end - start);
        var read = file.Read(buffer.AsSpan(end));
        (end, isOver) = (end + read, read == 0);
    }
}
