using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>What the list of plans says about one that has ended.</summary>
internal static class PlanResult
{
    public static bool HasRun(PlanSummary plan) => plan.State is PlanState.Done or PlanState.Failed or PlanState.Halted;

    public static string Reason(PlanSummary plan, DisplayZone zone) => Show.Sentence(zone.InText(plan.Headline, plan.StatedAt))
        .TrimEnd('.').Replace(" is predicted", " was predicted", StringComparison.Ordinal)
        .Replace(" is at ", " was at ", StringComparison.Ordinal);

    /// <param name="reason">The card that leads the plan's page; null if it has none, or was not read.</param>
    public static string Of(PlanSummary plan, PlanReason? reason)
    {
        if (plan.MovesDone == 0 && plan.Resize is null)
        {
            return "Nothing moved";
        }

        return reason switch
        {
            null => "",
            { IsOutcome: true } => reason.Title,
            _ => "Not measured yet",
        };
    }

    /// <summary>"3 moves, 4.1 MB", or "2 of 3 done, 1 failed".</summary>
    public static string Moved(PlanSummary plan)
    {
        if (plan.Resize is { } resize)
        {
            return $"{resize.From} → {resize.To} primaries";
        }

        if (plan.MovesDone < plan.ActionCount)
        {
            return PlanPhrases.Progress(plan);
        }

        return plan.Bytes > 0 ? $"{Show.Actions(plan)}, {Show.Bytes(plan.Bytes)}" : Show.Actions(plan);
    }

    public static string Fate(PlanSummary plan) => plan.ReplacedBy is null ? plan.State.Label().ToLowerInvariant() : "replaced";

    /// <summary>"5 proposals did not run: 3 replaced, 2 rejected".</summary>
    public static string Lapsed(IReadOnlyList<PlanSummary> plans) => $"{Show.Of(plans.Count, "proposal")} did not run: "
        + string.Join(", ", plans.CountBy(Fate).OrderByDescending(fate => fate.Value).Select(fate => $"{fate.Value} {fate.Key}"));
}
