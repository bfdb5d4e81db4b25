namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>A view as js/heatmap.js takes it.</summary>
internal sealed record CanvasOptions(
    string Query, int Brightness, CanvasZoom? Zoom, bool Brushing, bool CanPlan, string? Pins, CanvasLabel[] HotSpots)
{
    public static CanvasOptions Of(HeatmapView view, CanvasLabel[] hotSpots, bool brushing, bool canPlan)
    {
        var zoom = view is { From: { } from, To: { } to }
            ? new CanvasZoom(from.ToUnixTimeMilliseconds(), to.ToUnixTimeMilliseconds(), view.FirstSegment, view.LastSegment)
            : null;
        return new CanvasOptions(
            (view with { Brightness = 0, Pin = null }).ToQuery(), view.Brightness, zoom, brushing, canPlan, view.Pin, hotSpots);
    }
}

/// <summary>A span in Unix milliseconds, and a range of segments.</summary>
internal sealed record CanvasZoom(long T0, long T1, int S0, int S1);

internal sealed record CanvasLabel(string Shard, string Text, string Brief);
