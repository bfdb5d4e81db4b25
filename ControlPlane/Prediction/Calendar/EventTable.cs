using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>Reads events from a table with the columns name, series or scope, rule, minutes, factor and zone.</summary>
internal static partial class EventTable
{
    private const string Header = "name,series,rule,minutes,factor,zone";

    private static readonly ColumnRole Name = new("name", "event title");
    private static readonly ColumnRole Target = new("series scope", "seriesid");
    private static readonly ColumnRole Rule = new("rule");
    private static readonly ColumnRole Minutes = new("minutes");
    private static readonly ColumnRole Factor = new("factor");
    private static readonly ColumnRole Zone = new("zone", "timezone tz");

    public static IEnumerable<FileEvent> Read(InputLines lines, EventDefaults defaults, InputWarnings warnings)
    {
        static int Score(TableRow row) => Array.TrueForAll([Name, Rule, Minutes], role => role.Find(row.Fields) >= 0) ? 1 : 0;

        if (Table.FindHeader(lines, (row, _) => Score(row)) is not var (table, header))
        {
            var first = lines.Ahead().FirstOrDefault(new TextLine(1, "", ""));
            throw new InputException(
                first.Number, first.IsTooLong ? InputLines.TooLong : $"the header must be {Header}, or the file iCalendar");
        }

        table.SkipHeader(header);
        var columns = Array.ConvertAll([Name, Target, Rule, Minutes, Factor, Zone], role => role.Find(header.Fields));
        var width = header.Fields.Length;
        if (columns[5] < 0 && columns.AsSpan(0, 5).SequenceEqual([0, 1, 2, 3, 4]) && width == 5)
        {
            // The header may leave out the zone although rows have one.
            columns[5] = width++;
        }

        if (columns[1] < 0 || columns[4] < 0)
        {
            warnings.Add(
                header.Line, columns[1] < 0 ? "no column is named series or scope, so events apply to all" : "no column is named factor");
        }

        while (table.Read() is { } row)
        {
            if (row.Problem is not null || row.Fields.Length <= columns[..5].Max() || row.Fields.Skip(width).Any(f => f.Trim().Length > 0))
            {
                throw new InputException(row.Line, row.Problem ?? $"'{RawText.Excerpt(row.Text)}' is not {RawText.Excerpt(header.Text)}");
            }

            var fields = Array.ConvertAll(columns, column => RawText.RequireUtf8(row[column].Trim(), row.Line));
            yield return Parse(row.Line, fields, table.Separator, defaults, warnings);
        }
    }

    /// <summary>A number, "learn", or empty for the default.</summary>
    public static double? FactorOf(string text, long line, EventDefaults defaults)
    {
        if (text.Length == 0 || text.Equals("learn", StringComparison.OrdinalIgnoreCase))
        {
            return text.Length == 0 ? defaults.Factor : null;
        }

        // No factor reaches a thousand, so a comma is a decimal one.
        return NumberText.TryParse(text.Replace(',', '.'), DecimalMark.Point, out var factor)
            && factor.Value is >= 1 / CalendarEvent.MaxFactor and <= CalendarEvent.MaxFactor ? factor.Value
            : throw new InputException(
                line, $"the factor '{RawText.Excerpt(text)}' is neither 'learn' nor a number from "
                + $"{1 / CalendarEvent.MaxFactor} to {CalendarEvent.MaxFactor}");
    }

    private static FileEvent Parse(long line, string[] fields, char separator, EventDefaults defaults, InputWarnings warnings)
    {
        var (name, target, ruleText, length, zoneName) = (fields[0], fields[1], fields[2], fields[3], fields[5]);
        var plain = Clock().Replace(ruleText, clock => $" {clock.Groups["hour"].Value.PadLeft(2, '0')}:{clock.Groups["minute"].Value}");
        if (!EventRule.TryParse(plain, out var rule) || (rule.Repeat == EventRepeat.Once && rule.Date.Year is < 1000 or > 9000))
        {
            throw new InputException(line, $"the rule '{RawText.Excerpt(ruleText)}' is not valid; write {EventRule.Forms}");
        }

        var isNumber = NumberText.TryParse(length, DecimalMark.Auto, out var minutes);
        if (minutes.IsAmbiguous && (separator != ',' || minutes.Mark == DecimalMark.Comma))
        {
            throw new InputException(line, $"'{length}' minutes can be read in two ways; write the number without a thousands separator");
        }

        var (value, longest) = (minutes.IsAmbiguous ? minutes.Value / 1000 : minutes.Value, CalendarEvent.MaxLengthOf(rule).TotalMinutes);
        if (!isNumber || !(value > 0 && value <= longest))
        {
            throw new InputException(line, $"'{RawText.Excerpt(length)}' minutes are outside (0, {longest}]");
        }

        var zone = zoneName.Length == 0 ? defaults.Zone : TimeZones.TryFind(zoneName, out var named) ? named
            : throw new InputException(line, $"the zone '{RawText.Excerpt(zoneName)}' {TimeZones.NotFound.TrimEnd('.')}");
        if (zoneName.Length == 0 && !zone.HasSameRules(TimeZoneInfo.Utc))
        {
            warnings.Add(line, $"the event names no zone and was read as {zone.Id}");
        }

        var factor = FactorOf(fields[4], line, rule.Mark == HistoryMark.None ? defaults : defaults with { Factor = null });
        return new FileEvent(line, target, new CalendarEvent(name, rule, TimeSpan.FromMinutes(value), zone, factor));
    }

    // Also 9:00, T09:00 and 09:00:00.
    [GeneratedRegex(@"(\s|(?<=[0-9])T)(?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(:00)?$")]
    private static partial Regex Clock();
}
