namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>What a column holds, and the names that headers give it. Case, punctuation and a unit in brackets are ignored.</summary>
/// <param name="names">Separated by spaces. The first is the role's own name.</param>
/// <param name="fallbacks">Tried in this order if no column has one of the names.</param>
internal sealed class ColumnRole(string names, string fallbacks = "")
{
    public static readonly ColumnRole Time = new(
        "timestamp time ts at timestamputciso8601",
        "datetime timestamputc timeutc timeiso8601 timelocal timestampms timems unixtime epoch eventtime starttime createdat date ds day");

    private readonly string[] names = names.Split(' ');
    private readonly string[] fallbacks = fallbacks.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public string Name => names[0];

    /// <summary>Validates pairs of role=name. Returns the error, or null.</summary>
    public static string? PairsProblem(string columns, params ColumnRole[] roles) =>
        Pairs(columns).FirstOrDefault(pair => pair is not [var role, { Length: > 0 }] || !roles.Any(r => r.Find([role]) == 0))
            is { } wrong
            ? $"'{RawText.Excerpt(string.Join('=', wrong))}' is not role=name. Roles: {string.Join(", ", roles.Select(r => r.Name))}."
            : null;

    /// <summary>The column with this role, from 0; -1 if there is none.</summary>
    /// <param name="columns">See <see cref="ReadOptions.Columns"/>. A name that it gives to this role replaces the usual ones.</param>
    public int Find(IReadOnlyList<string> header, string columns = "")
    {
        if (NameIn(columns) is { } given)
        {
            return header.ToList().FindIndex(name => name.Trim().Equals(given, StringComparison.OrdinalIgnoreCase));
        }

        var plain = header.Select(Normalise).ToList();
        var found = plain.FindIndex(name => Array.IndexOf(names, name) >= 0);
        return found >= 0 ? found : fallbacks.Select(name => plain.IndexOf(name)).FirstOrDefault(column => column >= 0, -1);
    }

    /// <summary>Whether the user has named a column for this role.</summary>
    public bool IsGiven(string columns) => NameIn(columns) is not null;

    /// <summary>Throws if the user has named a column for this role that the header lacks.</summary>
    public void Require(IReadOnlyList<string> header, long line, ReadOptions options)
    {
        if (NameIn(options.Columns) is { } given && Find(header, options.Columns) < 0)
        {
            var present = RawText.Excerpt(string.Join(", ", header), 200);
            throw new InputException(line, $"{options.Option("--columns")} names '{RawText.Excerpt(given)}', but the file has {present}");
        }
    }

    private string? NameIn(string columns) => Pairs(columns).FirstOrDefault(pair => pair is [var role, _] && Find([role]) == 0)?[1];

    private static IEnumerable<string[]> Pairs(string columns) => columns.Contains('=', StringComparison.Ordinal)
        ? columns.Split(',').Select(pair => pair.Split('=', 2, StringSplitOptions.TrimEntries)) : [];

    private static string Normalise(string name) =>
        string.Concat(name.TakeWhile(c => c is not ('(' or '[')).Where(char.IsLetterOrDigit)).ToLowerInvariant();
}
