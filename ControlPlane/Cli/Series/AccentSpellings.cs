using System.Text;
using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Notices a name that is spelt with both composed and decomposed accents. Normalization would need ICU.</summary>
internal sealed partial class AccentSpellings
{
    private readonly HashSet<(string Skeleton, bool IsDecomposed)> seen = [];

    /// <returns>Whether an earlier name has accents at the same places, in the other form.</returns>
    public bool Add(string name)
    {
        if (Ascii.IsValid(name))
        {
            return false;
        }

        var (skeleton, isDecomposed) = (Accented().Replace(name, "\0"), Mark().IsMatch(name));
        seen.Add((skeleton, isDecomposed));
        return seen.Contains((skeleton, !isDecomposed));
    }

    [GeneratedRegex(@"\P{M}\p{M}+|[^\x00-\x7F]")]
    private static partial Regex Accented();

    [GeneratedRegex(@"\p{M}")]
    private static partial Regex Mark();
}
