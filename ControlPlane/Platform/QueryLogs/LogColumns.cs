using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>The columns of a request log, from 0; -1 if absent. Written like a header: "timestamp,-,key,op".</summary>
/// <param name="Op">Without it, every request counts as a read.</param>
public sealed record LogColumns(char Separator, int Time, int Key, int Op, int Client)
{
    /// <summary>Most columns that a written mapping may have.</summary>
    public const int Most = 100;

    /// <summary>timestamp,key,op.</summary>
    public static readonly LogColumns Default = new(',', 0, 1, 2, -1);

    /// <summary>Time, key, operation and client.</summary>
    internal static readonly ColumnRole[] Roles =
    [
        ColumnRole.Time,
        new("key", "keys keyname cachekey rediskey anonymizedkey path uri requesturi url"),
        new("op operation command cmd method", "requestmethod httpmethod verb"),
        new("client connection session user", "clientid clientip remoteaddr"),
    ];

    /// <summary>Columns that a row needs.</summary>
    public int Needed => Math.Max(Time, Math.Max(Key, Op)) + 1;

    public bool IsComplete => Time >= 0 && Key >= 0;

    /// <summary>Parses a mapping as <see cref="ToString"/> writes it; null if it lacks the timestamp or the key.</summary>
    public static LogColumns? Parse(string text) => Table.Separators
        .Select(separator => Named(new CsvSplitter(separator, trim: true).Split(text.ReplaceLineEndings(" ")) ?? [], separator))
        .FirstOrDefault(columns => columns.IsComplete);

    /// <summary>Validates <see cref="ReadOptions.Columns"/> for a log. Returns the error, or null.</summary>
    public static string? Problem(string text) => text.Length == 0 ? null
        : text.Contains('=', StringComparison.Ordinal) ? ColumnRole.PairsProblem(text, Roles)
        : Parse(text) is not { } columns
            ? $"{RawText.Excerpt(text)} lacks timestamp or key. List the columns in order, such as timestamp,-,key,op."
        : Math.Max(columns.Needed, columns.Client + 1) > Most ? $"has more than {Most} columns." : null;

    /// <summary>The columns that a header names.</summary>
    /// <param name="names">See <see cref="ReadOptions.Columns"/>.</param>
    internal static LogColumns Named(IReadOnlyList<string> header, char separator, string names = "") => new(
        separator, Roles[0].Find(header, names), Roles[1].Find(header, names), Roles[2].Find(header, names), Roles[3].Find(header, names));

    public override string ToString() => string.Join(Separator, Enumerable.Range(0, Math.Max(Needed, Client + 1))
        .Select(i => i == Time ? "timestamp" : i == Key ? "key" : i == Op ? "op" : i == Client ? "client" : "-"));
}
