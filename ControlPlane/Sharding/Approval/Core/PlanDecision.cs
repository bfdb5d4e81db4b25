using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>What <see cref="ControlStep"/> wants done after a run of the planner.</summary>
/// <param name="Result">The planner's result, or the part of it that is proposed.</param>
internal abstract record PlanDecision(PlanningResult Result)
{
    /// <summary>The open plans that end first.</summary>
    public IReadOnlyList<(string Plan, Withdrawal Why)> Withdrawn { get; init; } = [];

    /// <summary>The input without the withdrawn plans' actions, as the planner saw it.</summary>
    public PlanningInput? Planned { get; init; }

    /// <summary>Store the plan. It replaces the waiting ones that <see cref="PlanSuccession"/> names.</summary>
    /// <param name="Approval">Set if a policy approves it now.</param>
    /// <param name="CutFrom">The size of the whole plan, if this is a part of one.</param>
    public sealed record Propose(PlanningResult Result, AutoApplyVerdict? Approval = null, PlanSize CutFrom = default)
        : PlanDecision(Result);

    /// <summary>Leave a plan waiting for approval, because the result is not clearly better.</summary>
    public sealed record Keep(PlanningResult Result, OpenPlan Plan) : PlanDecision(Result)
    {
        /// <summary>What the waiting plan would do now, if its stored reason is outdated.</summary>
        public PlanningResult? Restated { get; init; }
    }

    /// <summary>Store nothing until more is measured.</summary>
    public sealed record Wait(PlanningResult Result) : PlanDecision(Result);

    /// <summary>Store why there is nothing to do.</summary>
    public sealed record Rest(PlanningResult Result) : PlanDecision(Result);
}
