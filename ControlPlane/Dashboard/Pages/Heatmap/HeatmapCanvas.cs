using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>The map in the browser, which js/heatmap.js fetches and draws.</summary>
/// <param name="page">Receives the script's calls.</param>
/// <param name="wanted">Returns what to show, or null while the page shows no map.</param>
internal sealed class HeatmapCanvas(IJSRuntime js, HeatmapPage page, Func<CanvasOptions?> wanted) : IAsyncDisposable
{
    private readonly DotNetObjectReference<HeatmapPage> receiver = DotNetObjectReference.Create(page);
    private IJSObjectReference? module;
    private IJSObjectReference? map;
    private string? shown;
    private CanvasLabel[] labelled = [];
    private bool drawing;

    public ElementReference Element { get; set; }

    /// <summary>Draws until the map shows what is wanted. A call that comes meanwhile leaves that to the running one.</summary>
    public async Task UpdateAsync()
    {
        if (drawing)
        {
            return;
        }

        drawing = true;
        try
        {
            while (wanted() is { } options && await StepAsync(options))
            {
            }
        }
        finally
        {
            drawing = false;
        }
    }

    /// <summary>Fetches the newest frame of the same view.</summary>
    public ValueTask RefreshAsync() => map?.InvokeVoidAsync("refresh") ?? ValueTask.CompletedTask;

    public async Task RemoveAsync()
    {
        if (map is { } old)
        {
            map = null;
            await old.InvokeVoidAsync("dispose");
            await old.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await RemoveAsync();
            if (module is not null)
            {
                await module.DisposeAsync();
            }
        }
        catch (JSDisconnectedException)
        {
            // The browser is gone and took the canvases with it.
        }

        receiver.Dispose();
    }

    // Returns false if there was nothing to do.
    private async Task<bool> StepAsync(CanvasOptions options)
    {
        var key = $"{options.Query}|{options.Brightness}|{options.Brushing}|{options.CanPlan}|{options.Pins}";
        if (map is null)
        {
            (shown, labelled) = (key, options.HotSpots);
            return await CreateAsync(options);
        }

        if (!labelled.SequenceEqual(options.HotSpots))
        {
            labelled = options.HotSpots;
            await map.InvokeVoidAsync("label", (object)labelled);
            return true;
        }

        if (shown == key)
        {
            return false;
        }

        shown = key;
        await map.InvokeVoidAsync("show", options);
        return true;
    }

    private async Task<bool> CreateAsync(CanvasOptions options)
    {
        module ??= await js.InvokeAsync<IJSObjectReference?>("import", "./js/heatmap.js");
        map = module is null ? null : await module.InvokeAsync<IJSObjectReference?>("create", Element, receiver, options);
        if (wanted() is null)
        {
            await RemoveAsync();
        }

        return map is not null;
    }
}
