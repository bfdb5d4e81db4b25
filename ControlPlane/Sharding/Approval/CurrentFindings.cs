using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Evaluates a plan that has not started on the scores that the overview and the metrics show, so that all agree. It stores nothing:
/// policies and the plan's promise keep the figures of its creation. Safe for concurrent use.
/// </summary>
internal sealed class CurrentFindings(ScoreKeeper scores, SettingsStore settings)
{
    private readonly ConditionalWeakTable<ScoreBoard, ConcurrentDictionary<string, PlanFindings>> evaluated = [];

    public StoredPlan Of(StoredPlan plan) =>
        plan.State is PlanState.Proposed or PlanState.Approved or PlanState.Scheduled
            ? plan with { Findings = Of(plan.Plan, plan.Findings) } : plan;

    public PlanFindings Of(Plan plan, PlanFindings stored)
    {
        // An urgent plan rests on the served load, which no page shows.
        if (plan.Kind is not (Planner.Predictive or RebalancePlanner.Kind or PlanKinds.Manual) || stored.Basis is { IsUrgent: true }
            || stored.Doubts is { IsLoadGuessed: true } || scores.Newest is not { Reactive: null } board)
        {
            return stored;
        }

        var until = stored.PlannedUntil > board.MadeAt ? stored.PlannedUntil : null;
        var now = evaluated.GetOrCreateValue(board).GetOrAdd(plan.Hash, _ => PlanEffects.Of(plan, board, settings.Now.Planning, [], until));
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
}
