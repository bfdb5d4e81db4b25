using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>The buttons of a plan's page. Each action has to take effect, or be refused with a reason.</summary>
internal sealed class PlanActions(Week week)
{
    private const string Ann = "ann", Bob = "bob";

    private Random Random => week.Random;

    /// <summary>Proposes to move some segments of one server. Null if that is refused.</summary>
    /// <param name="target">Null for any other leader.</param>
    public async Task<KnownPlan?> MoveAsync(int? target = null)
    {
        var leaders = Enumerable.Range(0, WeekShape.Segments).Select(week.Cluster.LeaderOf).Distinct().ToList();
        var to = target ?? Random.Pick(leaders);
        var from = leaders.Where(server => server != to).DefaultIfEmpty(to).MaxBy(server => week.Cluster.SegmentsOf(server).Count());
        var request = new MoveRequest
        {
            Segments = Random.Some(week.Cluster.SegmentsOf(from), Random.Next(3, 7)),
            To = target is null && Random.Chance(0.2) ? MoveRequest.Best : week.Cluster.NameOf(to),
        };
        var result = await week.Plane.Bench.MoveAsync(request, Ann, default);
        return await CreatedAsync($"move segments {string.Join(' ', request.Segments)} to {request.To}", result.Outcome);
    }

    public async Task<KnownPlan?> CreateAsync() =>
        await CreatedAsync("create a plan", await week.Plane.Plans.MakeAsync(Ann, null, default));

    /// <summary>Presses one of the buttons that the page shows in the plan's state.</summary>
    public Task PressAsync(KnownPlan plan) => plan.Summary switch
    {
        { State: PlanState.Proposed, Resize: null } => Random.OneOfAsync(
            (4, () => DecideAsync(plan)), (1, () => RejectAsync(plan)), (2, () => EditAsync(plan)), (2, () => RecomputeAsync(plan))),
        { State: PlanState.Proposed } => Random.OneOfAsync((4, () => DecideAsync(plan)), (1, () => RejectAsync(plan))),
        { State: PlanState.Scheduled } => Random.OneOfAsync(
            (3, () => DecideAsync(plan)), (1, () => UnscheduleAsync(plan)), (1, () => RejectAsync(plan))),
        { State: PlanState.Approved } => RejectAsync(plan),
        { State: PlanState.Running } => StopAsync(plan),
        { MayBeUndone: true } => RevertAsync(plan),
        _ => Task.CompletedTask,
    };

    /// <summary>Approves or schedules a plan, for a drawn time.</summary>
    public Task DecideAsync(KnownPlan plan)
    {
        var edges = week.Rules.EdgesAfter(week.Now.AddMinutes(2)).Take(3).DefaultIfEmpty(week.Now.AddHours(1)).ToList();
        return Random.OneOfAsync(
            (5, () => ApproveAsync(plan, PlanTiming.Now)),
            (week.Rules.Windows.Any(window => !window.IsFreeze) ? 3 : 0, () => ApproveAsync(plan, PlanTiming.Window)),
            (1, () => ApproveAsync(plan, PlanTiming.Trough)),
            (1, () => ApproveAsync(plan, PlanTiming.At, week.Now.AddSeconds(Random.Next(30, 20_000)))),
            (1, () => ApproveAsync(plan, PlanTiming.At, Random.Pick(edges))),
            (2, () => ApproveAsync(plan, PlanTiming.At, Random.Pick(edges).AddSeconds(-Random.Next(10, 70)))));
    }

    /// <summary>A second person joins in where two are needed.</summary>
    public async Task<Outcome> ApproveAsync(KnownPlan plan, PlanTiming timing, DateTimeOffset? at = null)
    {
        if (timing == PlanTiming.Trough)
        {
            await week.ForecastAsync();
        }

        var outcome = await ApproveAsync(plan, timing, at, Ann);
        var needsSecond = outcome.Code == "second-person" || (outcome.Done && plan.Summary.State == PlanState.Proposed);
        return needsSecond ? await ApproveAsync(plan, timing, at, Bob) : outcome;
    }

    /// <summary>Approves a plan that the product has only just made. Nothing has changed since, so it has to work.</summary>
    public async Task ApproveFreshAsync(KnownPlan? plan)
    {
        if (plan?.Summary.State != PlanState.Proposed)
        {
            return;
        }

        var isCalm = !week.Book.Going.Any() && week.SteadyPolls > 0 && week.Cluster.Down.Count + week.Cluster.InFlight == 0;
        var outcome = await ApproveAsync(plan, PlanTiming.Now);
        if (plan.Summary.State == PlanState.Stale)
        {
            week.Story.Fail($"an accepted {plan.Summary.Purpose} plan does not work", $"approved at once, {outcome.Detail}");
        }

        plan.IsUndisturbed = outcome.Done && isCalm && plan.Summary.Purpose is PlanKinds.Manual or PlanKinds.Revert;
    }

    public async Task RevertAsync(KnownPlan plan)
    {
        var detail = (await week.Plane.Plans.FindAsync(plan.Id, default))!;
        var isRetained = detail.Moves.Any(move => week.Cluster.Retained.Contains(move.Move.Segment.Value));
        var revert = await CreatedAsync($"revert {plan.Name}", await week.Plane.Bench.UndoAsync(plan.Id, Ann, default));
        week.Story.Reach(isRetained ? Situation.RevertInRollbackWindow : Situation.RevertByCopy, revert is not null);
        if (revert is not null)
        {
            await (Random.Chance(0.8) ? ApproveFreshAsync(revert) : DecideAsync(revert));
        }
    }

    public async Task RejectAsync(KnownPlan plan) => await WithdrawnAsync(
        "reject", plan, await week.Plane.Plans.RejectAsync(plan.Id, null, Ann, "not now", default), PlanState.Rejected);

    public async Task StopAsync(KnownPlan plan) => await WithdrawnAsync(
        "stop", plan, await week.Plane.Plans.StopAsync(plan.Id, null, Ann, "not now", default), PlanState.Halted);

    private async Task UnscheduleAsync(KnownPlan plan) => await WithdrawnAsync(
        "unschedule", plan, await week.Plane.Plans.UnscheduleAsync(plan.Id, Ann, default), PlanState.Proposed);

    private async Task EditAsync(KnownPlan plan)
    {
        var outcome = await week.Plane.Bench.EditAsync(plan.Id, null, [Random.Next(plan.Summary.ActionCount) + 1], [], Ann, "", default);
        await ApproveFreshAsync(await CreatedAsync($"edit {plan.Name}", outcome));
    }

    private async Task RecomputeAsync(KnownPlan plan) =>
        await ApproveFreshAsync(await CreatedAsync($"recompute {plan.Name}", await week.Plane.Bench.RefreshAsync(plan.Id, Ann, default)));

    private async Task<Outcome> ApproveAsync(KnownPlan plan, PlanTiming timing, DateTimeOffset? at, string by)
    {
        var before = plan.Summary;
        var outcome = await week.Plane.Bench.ScheduleAsync(plan.Id, null, timing, at, by, "", default);
        var after = (await week.Plane.Plans.FindAsync(plan.Id, default))!.Summary;

        // Under two-person approval, the first person's decision may only be a request.
        var isRequest = before.RequestedBy is null && after.RequestedBy == by && after.State == before.State;
        plan.People.UnionWith(outcome.Done ? [by] : []);
        if (outcome.Done && !isRequest)
        {
            plan.ApprovedUnder = week.Rules;
            plan.Approval = week.Book.NewApproval(after) with
            {
                NotBefore = at,
                Binding = BindingOf(timing, at),
                SatisfiesTwoPersonRule = plan.People.Count > 1,
            };
        }

        await RecordAsync(FormattableString.Invariant($"{by}: approve {plan.Name} for {timing} {at:MM-dd HH:mm:ss}").TrimEnd(), outcome);
        if (outcome.Done && !isRequest && !plan.IsGoing)
        {
            week.Story.Fail("an accepted action has no effect", $"{plan.Name} is {plan.Summary.State} after its approval");
        }

        return outcome;
    }

    private WindowBinding BindingOf(PlanTiming timing, DateTimeOffset? at) => timing switch
    {
        PlanTiming.Window => WindowBinding.Bound,
        PlanTiming.Trough => WindowBinding.Unknown,
        PlanTiming.At when week.Rules.MaintenanceOpensAt(at!.Value) => WindowBinding.Bound,

        // The end of a freeze within a window may count as the window's opening.
        PlanTiming.At when week.Rules.IsInMaintenance(at!.Value) && week.Rules.IsFrozen(at.Value.AddSeconds(-1)) => WindowBinding.Unknown,
        _ => WindowBinding.None,
    };

    private async Task WithdrawnAsync(string verb, KnownPlan plan, Outcome outcome, PlanState expected)
    {
        if (outcome.Done)
        {
            (plan.Approval, plan.IsWithdrawn) = (null, expected != PlanState.Proposed);
        }

        await RecordAsync($"{verb} {plan.Name}", outcome);
        if (outcome.Done && plan.Summary.State != expected)
        {
            week.Story.Fail("an accepted action has no effect", $"{plan.Name} is {plan.Summary.State} after {verb}");
        }
    }

    private async Task<KnownPlan?> CreatedAsync(string action, Outcome outcome)
    {
        await RecordAsync(action, outcome);
        var plan = outcome.Done ? week.Book.Find(outcome.Id) : null;
        plan?.People.Add(Ann);
        return plan?.Summary.State == PlanState.Proposed ? plan : null;
    }

    private Task RecordAsync(string action, Outcome outcome)
    {
        if (!outcome.Done && string.IsNullOrWhiteSpace(outcome.Detail))
        {
            week.Story.Fail("a refusal has no reason", action);
        }

        return week.RecordAsync(outcome.Done ? action : $"{action}: refused ({outcome.Code}) {outcome.Detail}");
    }
}
