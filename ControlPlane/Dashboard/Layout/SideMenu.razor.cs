using Microsoft.AspNetCore.Components.Routing;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>The sections of the console, and below them the zone, the time and the version.</summary>
public sealed partial class SideMenu
{
    private static readonly string Version = typeof(SideMenu).Assembly.GetName().Version?.ToString(3) ?? "";

    /// <inheritdoc/>
    protected override void OnInitialized() => Navigation.LocationChanged += OnNavigated;

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        Navigation.LocationChanged -= OnNavigated;
        base.Dispose(disposing);
    }

    private protected override Task LoadAsync(CancellationToken cancellation) => Task.CompletedTask;

    private void OnNavigated(object? sender, LocationChangedEventArgs e) => _ = InvokeAsync(StateHasChanged);
}
