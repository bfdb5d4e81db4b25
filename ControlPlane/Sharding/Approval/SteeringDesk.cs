using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Steers leadership where the settings allow it: makes the plan for the next minutes, and keeps it as approved. One that would have to wait for a person is not made at all, since
/// its time is over before anybody has read it. One caller at a time.
/// </summary>
internal sealed class SteeringDesk(
    IFleet fleet, ScoreKeeper scores, PlanningInputs inputs, PlanStore plans, SettingsStore settings, TermsSource terms, ModelClock clock)
{
    /// <summary>Name under which its plans are approved.</summary>
    public const string By = "policy steering";

    private DateTimeOffset next = DateTimeOffset.MinValue;

    /// <summary>Looks at the newest scores. Plans at most once in <see cref="PlanningOptions.LookSeconds"/>, and not while its last plan is still going.</summary>
    public async Task TurnAsync(CancellationToken cancellation)
    {
        var inForce = settings.Now;
        if (!inForce.Values.Steering || fleet.State.Halted || clock.GetUtcNow() < next || scores.Newest is not { } board || !SteeringPlanner.IsAnyoneAtRisk(board))
        {
            return;
        }

        next = clock.GetUtcNow().AddSeconds(inForce.Planning.LookSeconds);
        if ((await plans.InAsync(PlanStates.Going, cancellation)).Any(p => p.Plan.Kind == SteeringPlanner.Kind) || await inputs.InputAsync(inForce.Scoring, null, cancellation) is not { } input)
        {
            return;
        }

        var result = await ComputeThreads.RunUrgentAsync(() => Search(input, inForce.Planning), cancellation);
        if (result?.Plan is { } plan
            && AutoApply.Decide(inForce.Values, PolicyFacts.Of(plan, 0, result.Figures.Confidence, result.Figures.GainMinutes), input.Now) is { Approves: true } verdict)
        {
            await plans.SteerAsync(plan, PlanFindings.Of(result, verdict.Verdict, input.Now) with { PlannedUntil = plan.MadeAt + result.Basis.Ahead }, cancellation);
        }
    }

    private PlanningResult? Search(PlanningInput input, PlanningOptions options) => SteeringPlanner.Run(input, options) is { } found
        ? PlanVerifier.WithoutBrokenPlan(input, PlanText.Write(found, input.Now, null, terms.Current), options)
        : null;
}
