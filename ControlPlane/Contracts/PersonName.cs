using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>
/// The name of a single sign-on user, such as "ann#3f9a1c2b7d4e": a display name, and a tag that is a hash of the provider's issuer and
/// subject. The display name can change and need not be unique, so only the tag identifies the person.
/// </summary>
/// <remarks>Persisted in plans, settings and the audit log. Never change the hash.</remarks>
internal static class PersonName
{
    private const char Mark = '#';
    private const int TagLength = 12;
    private const int MaxDisplayLength = 64;

    public static string Of(string issuer, string subject, string display)
    {
        var visible = display.EnumerateRunes().Where(IsVisible).Take(MaxDisplayLength);
        var tag = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{issuer} {subject}")))[..TagLength];
        return $"{string.Concat(visible).Trim().Replace(Mark, '_')}{Mark}{tag}";
    }

    /// <summary>Whether the name has the form that is reserved for single sign-on.</summary>
    public static bool HasTag(string name) =>
        name.Length > TagLength && name[^(TagLength + 1)] == Mark && name[^TagLength..].All(char.IsAsciiHexDigit);

    /// <summary>Whether two names belong to one person, also across a rename at the provider.</summary>
    public static bool Same(string one, string other) =>
        one == other || (HasTag(one) && HasTag(other) && one[^TagLength..] == other[^TagLength..]);

    private static bool IsVisible(Rune rune) => Rune.GetUnicodeCategory(rune)
        is not (UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
