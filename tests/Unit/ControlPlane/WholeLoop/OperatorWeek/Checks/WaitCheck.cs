using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;

/// <summary>A plan that makes no progress says why, and the reason is true.</summary>
internal sealed class WaitCheck(Week week)
{
    /// <summary>The control plane may need this many polls to take a step, or to notice a change of the servers.</summary>
    private const int Patience = 4;

    /// <summary>The polls in a row in which nothing moved and no plan changed.</summary>
    public int QuietPolls { get; private set; }

    /// <summary>Some plan is neither held nor waiting for its time, so it depends on further polls.</summary>
    public bool IsAnyPlanFree => week.Book.Going.Any(plan => !IsHeld(plan.Summary.Wait));

    public async Task CheckAfterActionAsync()
    {
        QuietPolls = 0;
        foreach (var plan in week.Book.All.Where(plan => plan.IsOpen))
        {
            await CheckAsync(plan, " just after an action");
        }
    }

    public async Task CheckAfterPollAsync(bool isClusterBusy)
    {
        var isSuspended = week.Rules.IsPaused && week.Shape.Engine == Engine.Nodes;
        QuietPolls = (isClusterBusy && !isSuspended) || week.Book.HasNews ? 0 : QuietPolls + 1;
        foreach (var plan in week.Book.All.Where(plan => plan.IsOpen))
        {
            await CheckAsync(plan, "");
            var isIdle = plan.IsGoing && !isClusterBusy && !week.Book.HasNews;
            plan.SilentPolls = isIdle && !ExplainsIdleness(plan) ? plan.SilentPolls + 1 : 0;
            if (plan.SilentPolls > Patience)
            {
                week.Story.Fail($"an idle plan gives the reason {plan.Summary.Wait?.Kind.ToString() ?? "none"}", plan.Status);
            }
        }
    }

    private static bool IsHeld(PlanWait? wait) => wait?.Kind is PlanWaitKind.StartTime or PlanWaitKind.AdviceOnly
        or PlanWaitKind.RebalancingPaused or PlanWaitKind.FreezeWindow or PlanWaitKind.MaintenanceWindow or PlanWaitKind.NodeDown;

    private static bool IsLapse(Obstacle obstacle) =>
        obstacle is Obstacle.ApprovedAsAdvice or Obstacle.PolicyWithdrawn or Obstacle.OnePerson;

    private static bool IsOfResize(KnownPlan plan) => plan.Summary.Resize is not null || plan.Summary.PartOf is not null;

    private async Task CheckAsync(KnownPlan plan, string when)
    {
        var (wait, obstacles) = (plan.Summary.Wait, week.Rules.Obstacles(week.Book.ApprovalOf(plan), week.Now));
        if (wait is not null && !IsTrue(wait, plan, obstacles))
        {
            week.Story.Fail($"the reason {wait.Kind} is false{when}", plan.Status);
        }

        week.Story.Reach(Situation.ResizeHeld, IsOfResize(plan) && plan.Summary.State == PlanState.Running && obstacles.Count > 0);
        if (!plan.IsGoing || obstacles.Count == 0 || !await HasUnstartedWorkAsync(plan))
        {
            return;
        }

        Count(plan, obstacles);
        if (obstacles.Exists(IsLapse))
        {
            // The rollout's next turn acts on a lapse. Until then, or until the moves in flight have ended, any true reason will do.
            return;
        }

        if (!IsHeld(wait) && wait?.Kind != PlanWaitKind.NotMeasured && week.Cluster.InFlight == 0)
        {
            week.Story.Fail($"a plan conceals the obstacle {obstacles[0]}{when}", plan.Status);
        }
    }

    private bool IsTrue(PlanWait wait, KnownPlan plan, List<Obstacle> obstacles)
    {
        var (rules, approval) = (week.Rules, week.Book.ApprovalOf(plan));
        var start = plan.Summary.StartAt > week.Now ? plan.Summary.StartAt.Value : week.Now;
        List<Obstacle> ahead = [.. obstacles, .. rules.Obstacles(approval, start)];
        return wait.Kind switch
        {
            PlanWaitKind.Approval => plan.Summary.State == PlanState.Proposed || obstacles.Exists(IsLapse),
            PlanWaitKind.StartTime => wait.Until > week.Now,
            PlanWaitKind.AdviceOnly => rules.Mode == Mode.Watching || (rules.Mode != Mode.Scaling && IsOfResize(plan)),
            PlanWaitKind.RebalancingPaused => rules.IsPaused,
            PlanWaitKind.FreezeWindow => ahead.Contains(Obstacle.Freeze),
            PlanWaitKind.MaintenanceWindow => ahead.Contains(Obstacle.MaintenanceWindow) || ahead.Contains(Obstacle.PolicyWindow)
                || (approval?.Binding == WindowBinding.Unknown && !rules.IsInMaintenance(week.Now)),
            PlanWaitKind.NodeDown or PlanWaitKind.ClusterUnreachable or PlanWaitKind.NotMeasured => week.SteadyPolls <= Patience,
            PlanWaitKind.MigrationPaused => plan.PausedSegments.Count > 0,

            // This operator sets no limit on latency.
            PlanWaitKind.ClientLatency => false,
            _ => true,
        };
    }

    private bool ExplainsIdleness(KnownPlan plan) => plan.Summary.Wait?.Kind switch
    {
        null or PlanWaitKind.Approval => false,

        // A paused migration may keep its place. Its own plan has to name the pause.
        PlanWaitKind.ConcurrencyLimit or PlanWaitKind.MigrationQueued =>
            plan.PausedSegments.Count == 0 && week.Book.All.Any(other => other.PausedSegments.Count > 0),
        PlanWaitKind.RollbackWindow => week.Cluster.Retained.Count > 0,
        _ => true,
    };

    // False while a move of the plan is in flight, and for a running resize, which may be finishing a step.
    private async Task<bool> HasUnstartedWorkAsync(KnownPlan plan)
    {
        if (plan.Summary.State != PlanState.Running)
        {
            return true;
        }

        var detail = (await week.Plane.Plans.FindAsync(plan.Id, default))!;
        return detail.Moves.Any(move => move is { Outcome: null, Phase: null or MigrationPhase.Preparing })
            && !detail.Moves.Any(move => move is { Outcome: null, Phase: not (null or MigrationPhase.Preparing) });
    }

    private void Count(KnownPlan plan, List<Obstacle> obstacles)
    {
        var isBetweenMoves = plan.Summary is { State: PlanState.Running, MovesDone: > 0 };
        var start = week.Rules.EarliestStart(week.Book.ApprovalOf(plan), week.Now) ?? week.Now;
        var isAcross = week.Rules.Windows.Any(window => window.Zone.GetUtcOffset(week.Now) != window.Zone.GetUtcOffset(start));
        week.Story.Reach(Situation.HeldAcrossClockChange, isAcross);
        week.Story.Reach(Situation.HeldByPolicyWindow, obstacles.Contains(Obstacle.PolicyWindow));
        week.Story.Reach(Situation.HeldBetweenMovesByFreeze, isBetweenMoves && obstacles.Contains(Obstacle.Freeze));
        week.Story.Reach(Situation.HeldBetweenMovesByWindow, isBetweenMoves && obstacles.Contains(Obstacle.MaintenanceWindow));
        week.Story.Reach(Situation.HeldBetweenMovesByPause, isBetweenMoves && obstacles.Contains(Obstacle.Pause));
    }
}
