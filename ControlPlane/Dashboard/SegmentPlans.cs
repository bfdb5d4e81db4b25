using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard;

/// <summary>Plans for segments that somebody has chosen.</summary>
internal static class SegmentPlans
{
    /// <summary>Makes one and says what came of it. The address of the plan; null where there is none to look at, because these segments need none or it was refused.</summary>
    public static async Task<string?> MakeForAsync(this IPlanDesk plans, IReadOnlyList<SegmentId> segments, string by, ISnackbar snackbar, DisplayZone zone, CancellationToken cancellation)
    {
        var outcome = await plans.MakeAsync(by, segments, cancellation);
        if (outcome is not { Done: true, Id: { } id })
        {
            snackbar.Tell(outcome.Detail, outcome.Done ? Severity.Info : Severity.Warning);
            return null;
        }

        // Its entry has the same reason and no figure beside it.
        if (await plans.FindAsync(id, cancellation) is { Summary: { State: PlanState.NothingToDo } nothing })
        {
            snackbar.Tell(zone.InText(nothing.Reason, nothing.MadeAt), Severity.Info);
            return null;
        }

        snackbar.Tell("Made a plan");
        return Urls.Plan(Labels.ShortId(id));
    }
}
