using System.Globalization;
using System.Text;

namespace ShardConsole.ControlPlane.Cli.Remote;

/// <summary>Makes keys, names and reasons safe to print: they can neither control the terminal nor add lines or columns.</summary>
internal static class TerminalText
{
    /// <summary>Writes control and formatting characters as \x1b or \u202e, and no-break spaces as plain ones.</summary>
    public static string Escape(string text)
    {
        var safe = new StringBuilder(text.Length);
        foreach (var c in text)
        {
            _ = char.GetUnicodeCategory(c) switch
            {
                UnicodeCategory.Control => safe.Append(CultureInfo.InvariantCulture, $"\\x{(int)c:x2}"),
                UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator =>
                    safe.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}"),
                _ => safe.Append(c is '\u00A0' or '\u202F' ? ' ' : c),
            };
        }

        return safe.ToString();
    }
}
