using System.Buffers;
using System.Globalization;
using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <param name="Value">If the number is ambiguous, its digits without the mark: a thousand times its value as a decimal.</param>
/// <param name="Mark">The decimal mark that the spelling proves, or, if it is ambiguous, the mark that it has. Auto: neither.</param>
/// <param name="IsAmbiguous">Like 1,200 or 1.200.</param>
internal readonly record struct ParsedNumber(double Value, DecimalMark Mark = DecimalMark.Auto, bool IsAmbiguous = false);

/// <summary>Reads numbers with either decimal mark and any thousands separator. Pure.</summary>
internal static partial class NumberText
{
    private static readonly SearchValues<char> Spaces = SearchValues.Create(" '\u00A0\u2009\u202F\u2019");

    private static readonly HashSet<string> Missing = new(StringComparer.OrdinalIgnoreCase)
    {
        "", "-", "\u2013", "\u2014", "NA", "N/A", "null", "nil", "none", "undefined", @"\N", "#N/A", "#DIV/0!", "#VALUE!", "#NUM!", "#REF!",
    };

    /// <summary>Whether the text is how exports write "no value".</summary>
    public static bool IsMissing(string text) => Missing.Contains(text);

    /// <param name="mark">The decimal mark, if it is known.</param>
    public static bool TryParse(string text, DecimalMark mark, out ParsedNumber number)
    {
        number = default;
        if (text.AsSpan().ContainsAny(Spaces))
        {
            return SpaceGroups().IsMatch(text) && TryParse(string.Concat(text.Where(c => !Spaces.Contains(c))), mark, out number);
        }

        var last = text.AsSpan().LastIndexOfAny('.', ',');
        if (last < 0)
        {
            var isInfinite = text.AsSpan().TrimStart("+-").Equals("inf", StringComparison.OrdinalIgnoreCase);
            return TryPlain(isInfinite ? "Infinity" : text, DecimalMark.Auto, out number);
        }

        var (own, other) = text[last] == '.' ? (DecimalMark.Point, DecimalMark.Comma) : (DecimalMark.Comma, DecimalMark.Point);
        if (mark == DecimalMark.Auto && last == text.Length - 4 && OneGroup().IsMatch(text))
        {
            number = new ParsedNumber(double.Parse(text.Remove(last, 1), CultureInfo.InvariantCulture), own, IsAmbiguous: true);
            return true;
        }

        // A mark that is repeated separates thousands.
        mark = mark != DecimalMark.Auto ? mark : text.IndexOf(text[last], StringComparison.Ordinal) < last ? other : own;
        var plain = mark == DecimalMark.Point ? text : string.Concat(text.Select(c => c == ',' ? '.' : c == '.' ? ',' : c));
        return (!plain.Contains(',', StringComparison.Ordinal) || CommaGroups().IsMatch(plain))
            && TryPlain(plain.Replace(",", "", StringComparison.Ordinal), mark, out number);
    }

    private static bool TryPlain(string text, DecimalMark mark, out ParsedNumber number)
    {
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value);
        number = new ParsedNumber(value, mark);
        return isNumber;
    }

    [GeneratedRegex("^[+-]?[1-9][0-9]{0,2}[.,][0-9]{3}$")]
    private static partial Regex OneGroup();

    // Groups of two digits are Indian.
    [GeneratedRegex(@"^[+-]?[1-9][0-9]{0,2}(,[0-9]{2,3})*,[0-9]{3}(\.[0-9]*)?$")]
    private static partial Regex CommaGroups();

    [GeneratedRegex("^[+-]?[1-9][0-9]{0,2}([^0-9.,][0-9]{3})+([.,][0-9]+)?$")]
    private static partial Regex SpaceGroups();
}
