namespace ShardConsole.Shared.Startup;

/// <summary>Finds configuration keys and variables that nothing reads, and suggests what was meant. Case is ignored.</summary>
/// <param name="known">All valid names. One that ends in a colon stands for every key below it.</param>
public sealed class KnownKeys(IReadOnlyList<string> known)
{
    /// <summary>What ASP.NET Core and editors read from appsettings.json.</summary>
    public static readonly IReadOnlyList<string> Framework =
        ["Logging:LogLevel:", "Logging:Console:", "Kestrel:", "AllowedHosts", "Urls", "DetailedErrors", "$schema"];

    public bool Contains(string key) => known.Any(name => name.EndsWith(':')
        ? key.StartsWith(name, StringComparison.OrdinalIgnoreCase)
        : key.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether an unknown key looks like a typing error of a known one, or like a known one without its section.</summary>
    public bool IsNearMiss(string key) =>
        !Contains(key) && Nearest(key) is var nearest && (Distance(key, nearest) <= 2 || IsSame(key, Leaf(nearest)));

    public KnownKeys With(IEnumerable<string> more) => new([.. known, .. more]);

    /// <summary>The error for an unknown key of a file. It never holds the value, which may be a secret.</summary>
    public string Refusal(SettingKey unknown) =>
        $"{unknown.Origin}: {unknown.Key} is not a setting. {Hint(unknown.Key, name => name)}Correct it or remove it.";

    /// <summary>"Did you mean …? ", or nothing if no name is alike. A setting that was removed has no successor to suggest.</summary>
    /// <param name="spell">Writes a key as the user has to type it.</param>
    public string Hint(string key, Func<string, string> spell)
    {
        var nearest = Nearest(key);
        var isAlike = Leaf(nearest).StartsWith(Leaf(key), StringComparison.OrdinalIgnoreCase)
            || 2 * Distance(Leaf(key), Leaf(nearest)) <= Math.Max(4, Leaf(key).Length);
        return isAlike ? $"Did you mean {spell(nearest)}? " : "";
    }

    /// <summary>The known name that was probably meant. A correct name in the wrong section counts as two typing errors.</summary>
    public string Nearest(string key) => known
        .Select(name => name.EndsWith(':') ? name + Leaf(key) : name)
        .Zip(known, (candidate, name) => (Key: candidate, Cost: IsSame(Leaf(name), Leaf(key))
            ? Math.Min(2, Distance(key, candidate))
            : Distance(key, candidate) + (name.EndsWith(':') ? 0.5 : 0)))
        .Where(candidate => !IsBelowWildcard(candidate.Key) || (key.Contains(':', StringComparison.Ordinal) && candidate.Cost < 3))
        .MinBy(candidate => candidate.Cost).Key;

    // Every word is a valid key there, so it is suggested only for a misspelt section.
    private bool IsBelowWildcard(string key) => !known.Contains(key);

    private static string Leaf(string key) => key[(key.LastIndexOf(':') + 1)..];

    private static bool IsSame(string a, string b) => a.Equals(b, StringComparison.OrdinalIgnoreCase);

    /// <summary>Levenshtein distance.</summary>
    private static int Distance(string a, string b)
    {
        var row = Enumerable.Range(0, b.Length + 1).ToArray();
        foreach (var letter in a)
        {
            var diagonal = row[0]++;
            for (var j = 1; j <= b.Length; j++)
            {
                var replaced = diagonal + (char.ToUpperInvariant(letter) == char.ToUpperInvariant(b[j - 1]) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, Math.Min(row[j], row[j - 1]) + 1);
            }
        }

        return row[^1];
    }
}
