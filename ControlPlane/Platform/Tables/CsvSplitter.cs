using System.Globalization;
using CsvHelper;
using CsvHelper.Configuration;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>
/// Splits one record at a time with CsvHelper. Given the whole file, the parser would take everything after a stray quote for one field.
/// </summary>
/// <param name="trim">Whether blanks outside quotes belong to the separator.</param>
internal sealed class CsvSplitter(char separator, bool trim)
{
    private readonly RecordReader reader = new();
    private CsvConfiguration? configuration;
    private CsvParser? parser;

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

        reader.Begin(record);
        parser ??= new CsvParser(reader, configuration ??= Configuration());
        if (parser.Read() && !reader.IsExhausted)
        {
            return parser.Record;
        }

        parser = null;
        return null;
    }

    private CsvConfiguration Configuration() => new(CultureInfo.InvariantCulture)
    {
        Delimiter = separator.ToString(),
        IgnoreBlankLines = false,
        TrimOptions = trim && separator != ' ' ? TrimOptions.Trim : TrimOptions.None,
        WhiteSpaceChars = [.. " \t\u00A0".Where(blank => blank != separator)],
        BadDataFound = _ => HasStrayQuote = true,
    };

    private sealed class RecordReader : TextReader
    {
        private string record = "";
        private int position;

        /// <summary>The parser asked for more than the record and its line end, so it is inside quotes.</summary>
        public bool IsExhausted { get; private set; }

        public void Begin(string text) => (record, position, IsExhausted) = (text, 0, false);

        public override int Read(char[] buffer, int index, int count)
        {
            if (position > record.Length)
            {
                IsExhausted = true;
                return 0;
            }

            var length = Math.Min(count, record.Length - position);
            record.CopyTo(position, buffer, index, length);
            if (length < count)
            {
                buffer[index + length++] = '\n';
            }

            position += length;
            return length;
        }
    }
}
