using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Evaluates an open plan on the scores that the overview and the metrics show, and for the time at which it will have run, so that all
/// agree. It stores nothing: policies and the plan's promise keep the figures of its creation. Safe for concurrent use.
/// </summary>
internal sealed class CurrentFindings(ScoreKeeper scores, SettingsStore settings, IFleet fleet, ModelClock clock)
{
    private readonly ConditionalWeakTable<ScoreBoard, ConcurrentDictionary<string, PlanFindings>> evaluated = [];
    private readonly ConditionalWeakTable<ScoreBoard, ConcurrentDictionary<string, DateTimeOffset?>> lateness = [];

    /// <summary>An open plan with its ETA, and with current figures unless it has started.</summary>
    public StoredPlan Of(StoredPlan plan)
    {
        if (plan.State.IsEnded())
        {
            return plan;
        }

        var eta = EtaOf(plan);
        return plan with { Eta = eta, Findings = plan.State == PlanState.Running ? plan.Findings : FindingsOf(plan, eta) };
    }

    public PlanEta EtaOf(StoredPlan plan)
    {
        var (board, now) = (scores.Newest, clock.GetUtcNow());
        var isOverNow = board is not { Reactive: null, IsOverNow: false };
        var eta = new EtaEstimate(plan, fleet.State, settings.Now, now, clock.CurrentFactor, isOverNow).Run();
        if (plan.Plan.Resize is not null)
        {
            // A scale-out's suggested start is the last one that is in time.
            var latest = (plan.Findings.SuggestedStart > now ? plan.Findings.SuggestedStart : now) + EtaEstimate.Grace;
            return eta.Start <= latest ? eta : eta with { LateFor = plan.Findings.CrossesAt };
        }

        if (board is null || plan.Plan.Moves.Length + plan.Plan.Transfers.Length == 0)
        {
            return eta;
        }

        var left = plan.Plan.Part(plan.Moves.Where(row => row.Outcome is null).Select(row => row.Number).ToHashSet());
        var known = lateness.GetOrCreateValue(board);
        return eta with { LateFor = known.GetOrAdd(KeyOf(plan, eta, board), _ => PlanEffects.LateFor(left, board, eta)) };
    }

    // An ETA moves with the clock, but the figures depend only on the steps in which its stages begin to count.
    private static string KeyOf(StoredPlan plan, PlanEta eta, ScoreBoard board)
    {
        var steps = eta.Stages.Select(stage => $"{stage.Numbers.Count}@{board.Field.Starts.Count(start => start < stage.CountsFrom)}");
        return string.Join(' ', steps.Prepend(plan.Id));
    }

    private PlanFindings FindingsOf(StoredPlan plan, PlanEta eta)
    {
        var stored = plan.Findings;
        if (scores.Newest is not { } board || stored.Doubts is { IsLoadGuessed: true } || !FollowsScores(plan, eta, board))
        {
            return stored;
        }

        var until = stored.PlannedUntil > board.MadeAt ? stored.PlannedUntil : null;
        var now = evaluated.GetOrCreateValue(board)
            .GetOrAdd(KeyOf(plan, eta, board), _ => PlanEffects.Of(plan.Plan, plan.Shown(board), settings.Now.Planning, [], until, eta));
        return stored with
        {
            BalanceBefore = now.BalanceBefore,
            BalanceAfter = now.BalanceAfter,
            MinutesOverBefore = now.MinutesOverBefore,
            MinutesOverAfter = now.MinutesOverAfter,
            Nodes = now.Nodes,
            Shards = now.Shards,
            PlannedUntil = until,
            ReassessedAt = board.MadeAt,
        };
    }

    // An urgent plan rests on the served load, which no page shows. Its own figures stand only while it is in time.
    private static bool FollowsScores(StoredPlan plan, PlanEta eta, ScoreBoard board) =>
        (eta.LateFor is not null && plan.Plan.Resize is null)
        || (IsForLoadToCome(plan) && plan.Findings.Basis is not { IsUrgent: true } && board.Reactive is null);

    // A plan from before the first forecast keeps its kind when its reason becomes a prediction.
    private static bool IsForLoadToCome(StoredPlan plan) =>
        plan.Plan.Kind is Planner.Predictive or RebalancePlanner.Kind or PlanKinds.Manual or PlanKinds.Balance
        || plan.IsPrecaution
        || plan is { Plan.Kind: Planner.Reactive, Findings.Causes: [{ Basis: FindingBasis.Forecast }, ..] };
}
