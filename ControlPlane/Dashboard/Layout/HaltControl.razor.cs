using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>Halt all, in one step and never modal; afterwards Resume.</summary>
public sealed partial class HaltControl
{
    private IDisposable? listening;
    private ElementReference opener;
    private ElementReference place;
    private bool open;

    [CascadingParameter]
    private MainLayout? Shell { get; set; }

    [Inject]
    private IRolloutDesk Rollout { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync()
    {
        await base.OnInitializedAsync();
        listening = Shell?.Listen(key =>
        {
            if (key != "H" || !CanOperate || Queries.Summary().Halted)
            {
                return false;
            }

            open = true;
            StateHasChanged();
            return true;
        });
    }

    private protected override Task LoadAsync(CancellationToken cancellation) => Task.CompletedTask;

    private void Toggle() => open = !open;

    private async Task CloseAsync()
    {
        open = false;
        await opener.FocusAsync();
    }

    private async Task ShowCallAsync()
    {
        open = false;
        await ShowCallDialog.OpenAsync(
            Dialogs, new ApiCall("POST", "/api/v1/halt", """{"reason":"…"}"""), new NamedCall("Resume rebalancing", new ApiCall("DELETE", "/api/v1/halt?reason=why")), new NamedCall("Get the pause state", new ApiCall("GET", "/api/v1/halt")));
    }

    private async Task SetAsync(bool halted)
    {
        // The button that was pressed goes. The focus stays near, but not on the one that comes: a second Enter would take it back.
        open = false;
        await place.FocusAsync();
        var outcome = await Rollout.SetHaltAsync(halted, UserName, halted ? "Paused in the console" : "Resumed in the console", Gone);
        Snackbar.Tell(outcome.Done ? (halted ? "Rebalancing paused" : "Rebalancing resumed") : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Error);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        listening?.Dispose();
        base.Dispose(disposing);
    }
}
