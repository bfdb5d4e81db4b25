using System.Text;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>Which column of a request log holds what, counted from 0; -1: none does. Written as the heading that such a log would have: "timestamp,-,key,op".</summary>
/// <param name="Separator">What stands between two columns.</param>
/// <param name="Op">Without one every request counts as a read.</param>
/// <param name="Client">Who asked.</param>
public sealed record LogColumns(char Separator, int Time, int Key, int Op, int Client)
{
    /// <summary>timestamp,key,op.</summary>
    public static readonly LogColumns Default = new(',', 0, 1, 2, -1);

    /// <summary>What may stand between two columns.</summary>
    public static readonly IReadOnlyList<char> Separators = [',', ';', '\t', '|', ' '];

    /// <summary>Most columns that a written mapping may have.</summary>
    public const int Most = 100;

    /// <summary>What the command line says of a mapping.</summary>
    public const string FlagHelp = "Column names for a log without a header, such as timestamp,-,key,op. Use the log's separator; - skips a column";

    private static readonly string[] TimeNames = ["timestamp", "time", "ts", "at"];
    private static readonly string[] OpNames = ["op", "operation", "command", "cmd", "method"];
    private static readonly string[] ClientNames = ["client", "connection", "session", "user"];

    /// <summary>Columns that a line needs.</summary>
    public int Needed => Math.Max(Time, Math.Max(Key, Op)) + 1;

    /// <summary>The columns that a log's first line names; null when it names none.</summary>
    public static LogColumns? OfHeading(string line) => Separators.Select(s => Named(line, s)).FirstOrDefault(c => c is { Time: >= 0, Key: >= 0, Op: >= 0 });

    /// <summary>Reads a mapping as it is written for REST and the command line. Null with the reason where it is none.</summary>
    public static LogColumns? Read(string text, out string problem)
    {
        problem = "";
        var found = Separators.Select(s => Named(text, s)).FirstOrDefault(c => c is { Time: >= 0, Key: >= 0 });
        if (found is null || Math.Max(found.Needed, found.Client + 1) > Most)
        {
            problem = found is null ? $"{text} names no column timestamp and key; write the heading that the file would need, as timestamp,-,key,op." : $"A mapping has at most {Most} columns.";
            return null;
        }

        return found;
    }

    /// <summary>What a heading names, as far as it does; null when a quote is not closed.</summary>
    public static LogColumns? Named(string line, char separator)
    {
        if (Split(line, separator) is not { } fields)
        {
            return null;
        }

        var names = fields.Select(n => n.Trim()).ToList();
        int Of(params string[] known) => names.FindIndex(n => known.Contains(n, StringComparer.OrdinalIgnoreCase));
        return new LogColumns(separator, Of(TimeNames), Of("key"), Of(OpNames), Of(ClientNames));
    }

    /// <summary>The fields of a line; null when a quote is not closed.</summary>
    public static IReadOnlyList<string>? Split(string line, char separator)
    {
        if (!line.Contains('"', StringComparison.Ordinal))
        {
            return line.Split(separator);
        }

        var fields = new List<string>();
        var field = new StringBuilder();
        var quoted = false;
        for (var i = 0; i < line.Length; i++)
        {
            if (line[i] == '"' && quoted && i + 1 < line.Length && line[i + 1] == '"')
            {
                field.Append('"');
                i++;
            }
            else if (line[i] == '"' && (quoted || field.Length == 0))
            {
                quoted = !quoted;
            }
            else if (line[i] == separator && !quoted)
            {
                fields.Add(field.ToString());
                field.Clear();
            }
            else
            {
                field.Append(line[i]);
            }
        }

        fields.Add(field.ToString());
        return quoted ? null : fields;
    }

    /// <summary>As <see cref="Read"/> takes it.</summary>
    public override string ToString() => string.Join(
        Separator, Enumerable.Range(0, Math.Max(Needed, Client + 1)).Select(i => i == Time ? "timestamp" : i == Key ? "key" : i == Op ? "op" : i == Client ? "client" : "-"));
}
