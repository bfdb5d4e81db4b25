using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Import;

/// <summary>Says by hand which column of a log holds what: one line for each column, with its first values beside it.</summary>
public sealed partial class LogColumnsForm
{
    private const int ShownCharacters = 24;
    private static readonly List<char> Separators = [.. Table.Separators];
    private static readonly string[] SeparatorNames = ["comma", "semicolon", "tab", "pipe", "space"];
    private static readonly string[] Roles = ["ignore", "time", "key", "operation", "client"];

    private IReadOnlyList<IReadOnlyList<string>> fields = [];

    /// <summary>The file's first lines.</summary>
    [Parameter]
    [EditorRequired]
    public LogPreview Preview { get; set; } = null!;

    /// <summary>What the columns hold as far as it was said.</summary>
    [Parameter]
    [EditorRequired]
    public LogColumns Columns { get; set; } = null!;

    /// <summary>Something else was said.</summary>
    [Parameter]
    public EventCallback<LogColumns> ColumnsChanged { get; set; }

    private bool IsComplete => Columns.IsComplete;

    private int Width => fields.Count == 0 ? 0 : fields[0].Count;

    /// <inheritdoc/>
    protected override void OnParametersSet() => fields = Preview.Fields(Columns.Separator);

    private static string Short(string value) => value.Length > ShownCharacters ? value[..ShownCharacters] + "…" : value;

    private string RoleOf(int column) =>
        Roles[column == Columns.Time ? 1 : column == Columns.Key ? 2 : column == Columns.Op ? 3 : column == Columns.Client ? 4 : 0];

    private Task CutAsync(string separator) => ColumnsChanged.InvokeAsync(Preview.CutBy(Separators[Array.IndexOf(SeparatorNames, separator)]).Guess);

    // A column holds one thing, and each thing is in one column.
    private Task PutAsync(int column, string role)
    {
        int Of(string asked, int now) => role == asked ? column : now == column ? -1 : now;
        return ColumnsChanged.InvokeAsync(Columns with { Time = Of("time", Columns.Time), Key = Of("key", Columns.Key), Op = Of("operation", Columns.Op), Client = Of("client", Columns.Client) });
    }
}
