namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>Escapes text for CSV files.</summary>
internal static class CsvCell
{
    /// <summary>Quotes the text where needed. Text that a spreadsheet would evaluate as a formula gets a leading apostrophe.</summary>
    public static string Quoted(string text)
    {
        var safe = text.Length > 0 && "=+-@\t\r".Contains(text[0], StringComparison.Ordinal) ? $"'{text}" : text;
        return safe.AsSpan().ContainsAny(",\"\r\n") ? $"\"{safe.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : safe;
    }
}
