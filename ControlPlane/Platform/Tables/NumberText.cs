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
    private static readonly HashSet<string> Missing = new(StringComparer.OrdinalIgnoreCase)
    {
        "", "-", "\u2013", "\u2014", "NA", "N/A", "null", "nil", "none", "undefined", @"\N", "#N/A", "#DIV/0!", "#VALUE!", "#NUM!", "#REF!",
    };

    /// <summary>Whether the text is how exports write "no value".</summary>
    public static bool IsMissing(string text) => Missing.Contains(text);

    /// <param name="mark">The decimal mark, if it is known.</param>
    public static bool TryParse(string text, DecimalMark mark, out ParsedNumber number)
    {
        text = text.AsSpan().TrimStart("+-").Equals("Inf", StringComparison.OrdinalIgnoreCase) ? "Infinity" : text;
        var withPoint = mark == DecimalMark.Comma ? null : Parse(text, '.');
        var withComma = mark == DecimalMark.Point ? null : Parse(text, ',');
        number = (withPoint, withComma) switch
        {
            ({ } point, null) => new(point, DecimalMark.Point),
            (null, { } comma) => new(comma, DecimalMark.Comma),
            ({ } point, { } comma) when Math.Abs(point) < Math.Abs(comma) => new(comma, DecimalMark.Point, IsAmbiguous: true),
            ({ } point, { } comma) when Math.Abs(point) > Math.Abs(comma) => new(point, DecimalMark.Comma, IsAmbiguous: true),
            _ => new(withPoint ?? 0),
        };
        return withPoint is not null || withComma is not null;
    }

    private static double? Parse(string text, char mark)
    {
        // NumberStyles.AllowThousands would read 1,2,3 as 123.
        if (Grouped().Match(text) is { Success: true } match && match.Groups["separator"].Value is var separator && separator[0] != mark)
        {
            text = text.Replace(separator, "", StringComparison.Ordinal);
        }

        var isNumber = double.TryParse(text.Replace(mark, '.'), NumberStyles.Float, CultureInfo.InvariantCulture, out var value);
        return isNumber && (mark == '.' || !text.Contains('.', StringComparison.Ordinal)) ? value : null;
    }

    // Groups of two digits are Indian.
    [GeneratedRegex(@"^[+-]?[1-9][0-9]{0,2}(?<separator>[.,'\u2019\s])([0-9]{2,3}\k<separator>)*[0-9]{3}((?!\k<separator>)[.,][0-9]*)?$")]
    private static partial Regex Grouped();
}
