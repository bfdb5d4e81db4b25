using System.Globalization;
using System.Text.Json;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>The text of a table cell, never markup. The colour shows only on a terminal.</summary>
internal readonly record struct Cell(string? Text, Color? Color = null)
{
    public static implicit operator Cell(string? text) => new(text);

    /// <summary>Digits without separators, for scripts.</summary>
    public static implicit operator Cell(long number) => new(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>ISO 8601 in UTC, which "plans schedule --at" accepts.</summary>
    public static implicit operator Cell(DateTimeOffset? time) =>
        new(time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm'Z'", CultureInfo.InvariantCulture));

    /// <summary>A load in whole millicores, as "250m".</summary>
    public static Cell Load(double millicores) =>
        double.IsFinite(millicores) ? string.Create(CultureInfo.InvariantCulture, $"{millicores:0}m") : null;

    /// <summary>The printable text; "-" if it is unknown.</summary>
    public override string ToString() => Text is null or "" or Show.Nothing ? "-" : TerminalText.Escape(Text);
}

/// <summary>Prints results as tables on a terminal, as tab-separated lines in a pipe, or as one JSON document.</summary>
internal sealed class Printer(CommandHost host, bool asJson)
{
    private const string Reason = "REASON";
    private const string Key = "KEY";
    private static readonly JsonSerializerOptions Indented = new(JsonSerializerDefaults.Web) { WriteIndented = true };
    private bool hasPrinted;

    public bool IsJson => asJson;

    /// <summary>Prints the JSON if it was requested, and otherwise calls <paramref name="text"/>.</summary>
    public void Result(object json, Action text)
    {
        if (asJson)
        {
            host.Output.WriteLine(JsonSerializer.Serialize(json, Indented));
        }
        else
        {
            text();
        }
    }

    public void Line(string text) => host.Output.WriteLine(TerminalText.Escape(text));

    /// <summary>Writes a line to the error stream, where it does not disturb a script.</summary>
    public void Note(string text) => host.Error.WriteLine(TerminalText.Escape(text));

    public void Table(string[] columns, IEnumerable<Cell[]> rows)
    {
        var table = new Table().Border(TableBorder.None);
        foreach (var name in columns)
        {
            // On a narrow terminal prose wraps, but names and addresses stay whole.
            table.AddColumn(new TableColumn(new Text(name, new Style(decoration: Decoration.Bold)))
            {
                NoWrap = name is not (Reason or Key),
                Padding = new Padding(0, 0, name == columns[^1] ? 0 : 2, 0),
            });
        }

        Write(table, columns, rows);
    }

    /// <summary>Prints names with their values, and leaves out those without a value.</summary>
    public void Fields(IEnumerable<(string Name, Cell Value)> fields) => Write(
        new Table().Border(TableBorder.None).HideHeaders().AddColumns(new TableColumn("").NoWrap().PadRight(2), new TableColumn("")),
        null,
        fields.Where(field => !string.IsNullOrEmpty(field.Value.Text)).Select(field => new Cell[] { field.Name, field.Value }));

    private void Write(Table table, string[]? columns, IEnumerable<Cell[]> rows)
    {
        if (hasPrinted)
        {
            host.Output.WriteLine();
        }

        hasPrinted = true;
        if (host.OutputTerminal is { } terminal)
        {
            foreach (var row in rows)
            {
                table.AddRow(row.Select(cell => new Text(cell.ToString(), new Style(cell.Color))));
            }

            terminal.Write(table);
            return;
        }

        if (columns is not null)
        {
            host.Output.WriteLine(string.Join('\t', columns));
        }

        foreach (var row in rows)
        {
            host.Output.WriteLine(string.Join('\t', row));
        }
    }
}
