using System.Text.Json;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Dialogs;

/// <summary>Asks whether a plan is rejected, and why.</summary>
internal static class RejectPlan
{
    /// <summary>Shows the dialog and rejects; says so where it was done.</summary>
    /// <param name="etag">Of the plan as it was looked at; null: whatever it is by now.</param>
    public static async Task AskAsync(IDialogService dialogs, ISnackbar snackbar, IPlanDesk plans, PlanSummary plan, string? etag, string by, CancellationToken gone)
    {
        var name = Labels.ShortId(plan.Id);
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, $"Reject plan {name}" },
            { x => x.Happens, (string[])[$"The plan ({Show.Actions(plan)}) does not run.", "The planner runs again after the next forecast, and may propose a similar plan."] },
            { x => x.Clients, plan.MinutesOverBefore > 0 ? $"None now. Predicted time over the limit without the plan: {Show.Seconds(60 * plan.MinutesOverBefore)}." : "None." },
            { x => x.Undo, "A rejection is final, but you can make a new plan at any time." },
            { x => x.Call, new ApiCall("POST", $"/api/v1/plans/{plan.Id}/reject", JsonSerializer.Serialize(new { reason = "…" }), etag) },
            { x => x.Do, async reason => await plans.RejectAsync(plan.Id, etag, by, reason, gone) is { Done: false } outcome ? outcome.Detail : null },
        };
        var dialog = await dialogs.ShowAsync<ReasonDialog>($"Reject plan {name}", parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false })
        {
            snackbar.Tell($"Rejected plan {name}");
        }
    }
}
