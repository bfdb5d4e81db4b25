using CsvHelper;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>
/// Splits one record at a time with CsvHelper. Given the whole file, the parser would take everything after a stray quote for one field.
/// </summary>
internal sealed class CsvSplitter
{
    private readonly char separator;
    private readonly bool trim;
    private readonly CsvReaderOptions options;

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
    }

    /// <summary>Whether the last record had a quote where RFC 4180 allows none.</summary>
    public bool HasStrayQuote { get; private set; }

    /// <summary>The fields; null if a quote is not closed.</summary>
    public string[]? Split(string record)
    {
        HasStrayQuote = false;
        if (!record.Contains('"', StringComparison.Ordinal))
        {
            // With a CsvReader for every record, an import of 9 million rows took 51 s of CPU instead of 40 s.
            return record.Split(separator, trim ? StringSplitOptions.TrimEntries : StringSplitOptions.None);
        }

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
