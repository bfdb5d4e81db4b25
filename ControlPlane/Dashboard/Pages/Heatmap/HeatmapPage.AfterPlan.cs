using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>The mode that shows load as it would be after a plan, and what the page says where there is no such plan.</summary>
public sealed partial class HeatmapPage
{
    // What the view names as the plan of the After-plan mode, where there is none of that name; "" where it names none and none waits.
    private string? missingPlan;
    private IReadOnlyList<NodeEffect> effects = [];

    private bool LacksPlan => View.Mode == HeatmapMode.AfterPlan && missingPlan == (View.Plan ?? "");

    private bool IsAfterPlan => View is { Mode: HeatmapMode.AfterPlan, Plan: not null } && !LacksPlan;

    private HeatmapView ViewWithoutPlan =>
        View with { Mode = HeatmapMode.ActualAndForecast, Plan = null, Order = View.Mode == HeatmapMode.AfterPlan ? HeatmapOrder.Keyspace : View.Order };

    // An address that names no plan means the one that waits.
    private async Task FindPlanAsync(CancellationToken cancellation)
    {
        View = View with { Plan = View.Plan ?? (planId is null ? null : Labels.ShortId(planId)) };
        var named = View.Plan;
        var plan = named is null ? null : await Plans.FindAsync(named, cancellation);
        effects = plan?.Nodes ?? [];
        missingPlan = plan is null ? named ?? "" : null;
    }
}
