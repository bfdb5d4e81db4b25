using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>The card that leads a plan's page: one hot spot with the plan and without it, against its limit.</summary>
/// <param name="Title">The finding, in one sentence.</param>
/// <param name="Metric">What the chart's axis shows.</param>
/// <param name="Chart">Null if there is nothing to draw.</param>
public sealed record PlanReason(
    string Title, string Metric, GlossaryEntry Limit, string LimitValue, IReadOnlyList<PlanReasonRow> Rows, ChartModel? Chart)
{
    /// <summary>The chart shows measured load beside what it would have been without the plan.</summary>
    public bool IsOutcome { get; init; }

    /// <summary>The measured load stayed within the limit, which it would have exceeded without the plan.</summary>
    public bool IsPrevented { get; init; }
}

/// <summary>One figure of a <see cref="PlanReason"/>.</summary>
public sealed record PlanReasonRow(string Label, string Without, string With);
