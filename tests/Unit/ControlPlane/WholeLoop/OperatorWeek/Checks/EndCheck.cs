using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;

/// <summary>A plan does not end, or lose its approval, without a cause that the manual names.</summary>
internal sealed class EndCheck(Week week)
{
    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(120);

    public void Check()
    {
        foreach (var plan in week.Book.All.Where(plan => plan.WasGoing && plan.Approval is not null))
        {
            var obstacles = week.Rules.Obstacles(plan.Approval, week.Now);
            week.Story.Reach(Situation.AdviceLapsed, obstacles.Contains(Obstacle.ApprovedAsAdvice));
            week.Story.Reach(Situation.PolicyLapsed, obstacles.Contains(Obstacle.PolicyWithdrawn));
            week.Story.Reach(Situation.OnePersonLapsed, obstacles.Contains(Obstacle.OnePerson));
            if (!plan.IsGoing && Fault(plan, obstacles) is { } rule)
            {
                week.Story.Fail(rule, $"{plan.Name} is {plan.Summary.State}: {plan.Summary.Drift}");
            }
        }
    }

    private string? Fault(KnownPlan plan, List<Obstacle> obstacles)
    {
        var (state, approval) = (plan.Summary.State, plan.Approval!);
        if (state == PlanState.Halted && plan.CancelledSegments.Count > 0 && plan.CancelledSegments.Count == plan.Summary.Moves)
        {
            return null;
        }

        if (plan.IsUndisturbed && state is not (PlanState.Done or PlanState.Expired))
        {
            return $"an accepted {plan.Summary.Purpose} plan does not work";
        }

        // Only a manual plan is safe from the planner.
        if (plan.Summary.Kind != PlanKinds.Manual || plan.IsWithdrawn)
        {
            return null;
        }

        var hasLapsed = obstacles.Contains(Obstacle.ApprovedAsAdvice) || week.Rules.NeedsTwoPeople;
        if (state is PlanState.Proposed or PlanState.Halted && !hasLapsed)
        {
            return "an approval lapses without a cause";
        }

        var isEarly = ReferenceEquals(plan.ApprovedUnder?.Windows, week.Rules.Windows)
            && week.Now < week.Rules.EarliestStart(approval, approval.At) + Expiry;
        return state == PlanState.Expired && isEarly ? "a scheduled plan expires early" : null;
    }
}
