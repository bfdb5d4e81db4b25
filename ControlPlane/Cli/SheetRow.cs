using System.Text;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>A row of a CSV file as spreadsheets write them: fields in quotes, separated by commas, semicolons or tabs. Pure.</summary>
internal static class SheetRow
{
    /// <summary>What may separate fields.</summary>
    public static readonly char[] Separators = [',', ';', '\t'];

    /// <summary>Whether a row has nothing in it but separators, quotes and blanks: spreadsheets write such rows behind the last one.</summary>
    public static bool IsEmpty(ReadOnlySpan<char> row)
    {
        foreach (var c in row)
        {
            if (!char.IsWhiteSpace(c) && c != '"' && !Separators.Contains(c))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The fields, trimmed; a quote within quotes is written twice. Empty fields at the end are left out.</summary>
    public static List<string> Split(string row, char separator)
    {
        var (fields, field, quoted) = (new List<string>(), new StringBuilder(), false);
        for (var i = 0; i < row.Length; i++)
        {
            if (row[i] == '"')
            {
                var twice = quoted && i + 1 < row.Length && row[i + 1] == '"';
                quoted ^= !twice;
                field.Append(twice ? "\"" : "");
                i += twice ? 1 : 0;
            }
            else if (row[i] == separator && !quoted)
            {
                fields.Add(field.ToString().Trim());
                field.Clear();
            }
            else
            {
                field.Append(row[i]);
            }
        }

        fields.Add(field.ToString().Trim());
        while (fields.Count > 0 && fields[^1].Length == 0)
        {
            fields.RemoveAt(fields.Count - 1);
        }

        return fields;
    }

    /// <summary>A field as it is written between commas.</summary>
    public static string Field(string text) => text.AsSpan().IndexOfAny(',', '"') < 0 ? text : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
