using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>A span of the heatmap by its two ends, in the viewer's zone. What cannot be shown is said and changes nothing.</summary>
public sealed partial class RangeForm
{
    private string from = "";
    private string to = "";
    private string? problem;

    /// <summary>Start of what is shown now: where the form begins.</summary>
    [Parameter]
    [EditorRequired]
    public DateTimeOffset From { get; set; }

    /// <summary>End of what is shown now.</summary>
    [Parameter]
    [EditorRequired]
    public DateTimeOffset To { get; set; }

    /// <summary>First moment that is kept; null: none.</summary>
    [Parameter]
    public DateTimeOffset? Oldest { get; set; }

    /// <summary>End of the forecast; of this moment where there is none.</summary>
    [Parameter]
    public DateTimeOffset Latest { get; set; }

    /// <summary>A span that can be shown was asked for.</summary>
    [Parameter]
    public EventCallback<(DateTimeOffset From, DateTimeOffset To)> OnShow { get; set; }

    [Inject]
    private DisplayZone Zone { get; set; } = null!;

    /// <inheritdoc/>
    protected override void OnInitialized() => (from, to) = (DayTimeField.Written(Zone.WallClock(From)), DayTimeField.Written(Zone.WallClock(To)));

    private async Task ShowAsync()
    {
        if (DayTimeField.Read(from) is not { } first || DayTimeField.Read(to) is not { } last)
        {
            problem = "Enter a date and a time in both fields.";
            return;
        }

        var (start, end) = (Zone.OfWallClock(first), Zone.OfWallClock(last));
        problem = start >= end ? "The end must be after the start."
            : end - start > HeatmapTiers.Longest ? $"The range is {Show.Count((int)Math.Ceiling((end - start).TotalDays))} days; the maximum is {Show.Count((int)HeatmapTiers.Longest.TotalDays)}."
            : Oldest is { } oldest && end <= oldest ? $"No data before {Zone.Full(oldest)}."
            : start >= Latest ? $"No data after {Zone.Full(Latest)}."
            : null;
        if (problem is null)
        {
            await OnShow.InvokeAsync((start, end));
        }
    }
}
