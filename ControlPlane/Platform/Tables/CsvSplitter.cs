using CsvHelper;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>
/// Splits one record at a time with CsvHelper. Given the whole file, the parser would take everything after a stray quote for one field.
/// </summary>
internal sealed class CsvSplitter
{
    private const char NoBreakSpace = '\u00A0';

    /// <summary>Replaces no-break spaces during parsing, because CsvHelper trims only ASCII characters.</summary>
    private const char Placeholder = '\u001F';

    private readonly char separator;
    private readonly bool trim;
    private readonly CsvReaderOptions options;
    private readonly CsvReaderOptions placeholderOptions;

    /// <param name="trim">Whether blanks outside quotes belong to the separator.</param>
    public CsvSplitter(char separator, bool trim)
    {
        (this.separator, this.trim) = (separator, trim);
        options = new CsvReaderOptions
        {
            Separator = separator,
            HasHeader = false,
            TrimWhitespace = trim && separator != ' ',
            OnMalformedRecord = _ => HasStrayQuote = true,
        };
        placeholderOptions = options with { WhitespaceCharacters = $" \t{Placeholder}" };
    }

    /// <summary>Whether the last record had a quote where RFC 4180 allows none.</summary>
    public bool HasStrayQuote { get; private set; }

    /// <summary>The fields; null if a quote is not closed.</summary>
    public string[]? Split(string record)
    {
        HasStrayQuote = false;
        if (!record.Contains('"', StringComparison.Ordinal))
        {
            // Most records have nothing to parse.
            return record.Split(separator, trim ? StringSplitOptions.TrimEntries : StringSplitOptions.None);
        }

        if (!record.Contains(NoBreakSpace, StringComparison.Ordinal) || record.Contains(Placeholder, StringComparison.Ordinal))
        {
            return Parse(record, options);
        }

        var fields = Parse(record.Replace(NoBreakSpace, Placeholder), placeholderOptions);
        return fields?.Select(field => field.Replace(Placeholder, NoBreakSpace)).ToArray();
    }

    private static string[]? Parse(string record, CsvReaderOptions options)
    {
        // The empty first line keeps a binary key from being read as a byte order mark.
        using var csv = CsvReader.Create(RawText.Encode($"\n{record}\n"), options);

        // Only an open quote makes the line end part of the record. The callback gets only a record's first fault, so it may miss that.
        if (!csv.Read() || csv.RawRecord.EndsWith((byte)'\n'))
        {
            return null;
        }

        var fields = new string[csv.FieldCount];
        for (var i = 0; i < fields.Length; i++)
        {
            fields[i] = RawText.Decode(csv.GetSpan(i));
        }

        return fields;
    }
}
