using System.Globalization;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Settles numbers like 1,200 from the file's other numbers.</summary>
internal sealed class DecimalMarks(char separator)
{
    private bool hasPoint;
    private bool hasComma;

    public void Note(ParsedNumber number)
    {
        hasPoint |= number is { IsAmbiguous: false, Mark: DecimalMark.Point };
        hasComma |= number is { IsAmbiguous: false, Mark: DecimalMark.Comma };
    }

    /// <exception cref="InputException">Nothing in the file settles the number.</exception>
    public float ValueOf(SeriesPoint point)
    {
        if (point.AmbiguousMark == 0)
        {
            return point.Value;
        }

        var isPoint = (DecimalMark)point.AmbiguousMark == DecimalMark.Point;
        var asDecimal = (float)(point.Value / 1000.0);
        if (hasPoint != hasComma)
        {
            return isPoint == hasPoint ? asDecimal : point.Value;
        }

        // Where commas separate the fields, the decimal mark is the point.
        if (isPoint && separator == ',')
        {
            return asDecimal;
        }

        var text = asDecimal.ToString("0.000", CultureInfo.InvariantCulture).Replace('.', isPoint ? '.' : ',');
        var (own, other) = isPoint ? (DecimalMark.Point, DecimalMark.Comma) : (DecimalMark.Comma, DecimalMark.Point);
        throw new InputException(
            point.Line, $"'{text}' can be read in two ways; add --decimal {other} for {point.Value}, or --decimal {own} for {asDecimal}");
    }
}
