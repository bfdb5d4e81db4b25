using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Counts how a plan's actions ended. An action that an operator cancelled or stopped has not failed.</summary>
internal static class ActionTally
{
    public static bool IsCancelled(this StoredPlan plan, PlanMoveRow row) =>
        row.Outcome == MoveOutcome.Cancelled && (plan.State == PlanState.Halted || plan.Findings.CancelledByOperator.Contains(row.Number));

    public static bool HasFailed(this StoredPlan plan, PlanMoveRow row) =>
        MoveOutcome.IsFailure(row.Outcome) && row.Outcome != MoveOutcome.NotBegun && !plan.IsCancelled(row);

    /// <summary>"7 done, 1 rolled back". Actions that have not ended are left out.</summary>
    public static string Tally(this StoredPlan plan) => string.Join(", ", plan.Moves.Where(row => row.Outcome is not null)
        .CountBy(row => Label(plan, row)).OrderBy(count => count.Key != MoveOutcome.Done).Select(count => $"{count.Value} {count.Key}"));

    /// <summary>The state of a plan whose actions have all ended.</summary>
    public static PlanState FinalState(this StoredPlan plan)
    {
        if (plan.Moves.Any(plan.HasFailed))
        {
            return PlanState.Failed;
        }

        var hasMoved = plan.Moves.Any(row => MoveOutcome.HasMoved(row.Outcome));
        var hasLapsed = plan.Moves.Any(row => row.Outcome == MoveOutcome.NotBegun);
        return hasLapsed || (!hasMoved && plan.Moves.Any(plan.IsCancelled)) ? PlanState.Halted : PlanState.Done;
    }

    private static string Label(StoredPlan plan, PlanMoveRow row) => row.Outcome switch
    {
        _ when plan.HasFailed(row) => "failed",
        MoveOutcome.Done or MoveOutcome.RolledBack or MoveOutcome.Cancelled or MoveOutcome.NotBegun => row.Outcome,
        _ => "skipped",
    };
}
