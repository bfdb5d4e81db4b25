using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>The steps of a resize that fill or drain. The moves are a plan of their own, which the rollout runs like any other.</summary>
internal sealed class MoveSteps(
    IFleet fleet, PlanStore plans, ResizePlanner planner, ScalingJournal journal, IMemberDesk members, IMembership membership,
    PlanGates gates, ScalingOptions options, ModelClock clock, TimeProvider realTime)
{
    /// <summary>A failover, or another plan's move, can end a plan early. The rest is then planned again.</summary>
    private const int MaxPlans = 3;

    private const int MaxNames = 4;

    private DateTimeOffset Now => realTime.GetUtcNow();

    /// <param name="plan">The resize's own plan.</param>
    public async Task<StepResult> TurnAsync(Resize resize, StoredPlan plan, CancellationToken cancellation)
    {
        var moves = resize.Moves is null ? null : await plans.FindAsync(resize.Moves, cancellation);
        if (moves is { State: PlanState.Approved or PlanState.Running } && plan.State.IsEnded())
        {
            await plans.ChangeAsync(
                moves, moves.State == PlanState.Running ? PlanState.Halted : PlanState.Stale, clock.GetUtcNow(), ResizeDriver.By,
                $"resize {plan.Id[..4]} has ended", null, cancellation);
        }

        var state = fleet.State;
        if (moves is not null && (!moves.State.IsEnded() || state.Migrations.Any(m => m.PlanHash == moves.Id && m.Phase.TakesPlace())
            || (moves.State is PlanState.Halted or PlanState.Failed && moves.Moves.Any(move => move.Outcome is null))))
        {
            return new(resize, $"Plan {moves.Id[..4]} is moving the segments.");
        }

        var rules = new ResizeRules(state, fleet.Capabilities);
        var isDone = resize.Step == ResizeStep.Draining ? rules.Empty(resize).Count == resize.Servers.Count
            : moves?.State == PlanState.Done && rules.Empty(resize).Count == 0;
        var why = moves is null ? "" : $"Plan {moves.Id[..4]} is {Show.Word(moves.State)}: {moves.Log[^1].Reason.TrimEnd('.')}.";
        var result = isDone || plan.State.IsEnded() ? await EndAsync(resize, rules, cancellation)
            : moves?.State is PlanState.Halted or PlanState.Rejected
                ? await EndAsync(resize.Fail(why, FailureKind.Stopped), rules, cancellation)
            : resize is { Attempts: >= MaxPlans, Step: ResizeStep.Draining } && moves?.State == PlanState.Done
                ? await CancelAsync(resize, plan, why, cancellation)
            : resize.Attempts >= MaxPlans ? await EndAsync(resize.Fail(why), rules, cancellation)
            : await PlanAsync(resize, plan, state, rules, cancellation);
        var hasFillEnded = resize.Step == ResizeStep.Filling && (result.IsLast || result.Resize.Step != resize.Step);
        return hasFillEnded && rules.WhyShortOfReplicas(resize, plan.Plan.Resize!.Replicas) is { } loss
            ? result with { Resize = result.Resize.Fail(loss) } : result;
    }

    private async Task<StepResult> PlanAsync(
        Resize resize, StoredPlan plan, FleetState state, ResizeRules rules, CancellationToken cancellation)
    {
        var (leaders, drains) = (rules.Leaders(resize), resize.Step == ResizeStep.Draining);
        var prepared = drains ? await membership.PrepareDrainAsync([.. resize.Servers.Select(s => s.Node)], cancellation) : Progress.Done;
        if (prepared.State == ProgressState.Refused)
        {
            return await EndAsync(resize.Fail(prepared.Reason), rules, cancellation);
        }

        var obstacle = leaders.Count == 0 ? "Its nodes have left the cluster." : prepared == Progress.Done ? null : prepared.Reason;
        foreach (var node in leaders.Where(node => drains && !state.Draining.Contains(node)))
        {
            obstacle = (await ChangeAsync(node, MemberChange.Retire, resize, cancellation)).Detail ?? "The drain is starting.";
        }

        var names = leaders.Count > MaxNames ? NodeNouns.Of(fleet.Capabilities.HasPrimaries).Size(leaders.Count)
            : string.Join(", ", leaders.Select(node => state.Find(node)?.Member.Name));
        var found = obstacle is not null ? null : await planner.PlanAsync(
            new ResizedCluster(state, leaders), plan.Findings.PlannedUntil ?? default,
            $"{(drains ? "Empties" : "Fills")} {names} for resize {plan.Id[..4]}", cancellation);

        // A fill that was interrupted may have given the primaries their share already.
        if (!drains && found is { Obstacle: null, Plan.Moves.IsEmpty: true })
        {
            return await EndAsync(resize, rules, cancellation);
        }

        if (drains && found?.Overload is { } overload)
        {
            return await CancelAsync(resize, plan, overload, cancellation);
        }

        if (found is not { Plan.Moves.IsEmpty: false } || (drains && found.Obstacle is not null))
        {
            var reason = obstacle ?? found?.Obstacle ?? "The load has not been measured yet.";
            return Now - resize.Since > TimeSpan.FromSeconds(options.DeadlineSeconds)
                ? await EndAsync(resize.Fail(reason), rules, cancellation) : new(resize, reason);
        }

        // It gets the start and the terms of the resize, so that it keeps to the same window.
        var next = resize with { Moves = found.Plan.Hash, Attempts = resize.Attempts + 1 };
        await journal.SaveAsync(journal.Record with { Active = next });
        var findings = found.Findings with { PartOf = plan.Id, MadeFrom = plan.Id, SuggestedStart = plan.StartAt, Terms = plan.Terms };
        await plans.AddApprovedAsync(found.Plan, findings, ResizeDriver.By, cancellation);
        return new(next, $"Plan {found.Plan.Hash[..4]} is moving the segments.");
    }

    // Load that has outgrown a scale-in is no failure. The next turn finds the plan ended.
    private async Task<StepResult> CancelAsync(Resize resize, StoredPlan plan, string why, CancellationToken cancellation)
    {
        await plans.ChangeAsync(plan, PlanState.Halted, clock.GetUtcNow(), ResizeDriver.By, $"cancelled: {why}", null, cancellation);
        return new(resize, why);
    }

    // Whichever way the moves ended, servers that own segments stay, and the others go.
    private async Task<StepResult> EndAsync(Resize resize, ResizeRules rules, CancellationToken cancellation)
    {
        var empty = rules.Empty(resize);
        foreach (var node in rules.Leaders(resize).Except(empty.Select(server => server.Node)))
        {
            if (fleet.State.Draining.Contains(node)
                && await ChangeAsync(node, MemberChange.CancelDrain, resize, cancellation) is { Retry: not Retry.Never } refusal
                && Now - resize.Since < TimeSpan.FromSeconds(options.DeadlineSeconds))
            {
                return new(resize with { Failure = journal.Record.Active?.Failure }, refusal.Detail);
            }

            // A new node of ours leads its own shards, and relieves the others' memory only as a follower of theirs.
            if (resize.Step == ResizeStep.Filling && fleet is IReplicaControl && await MayFillAsync(resize, node, cancellation))
            {
                await members.FillAsync(node, ResizeDriver.By, $"resize {resize.Plan[..4]}", cancellation);
            }
        }

        return empty.Count == 0 ? new(resize) { IsLast = true } : new(resize.Enter(ResizeStep.Removing, Now) with { Servers = empty });
    }

    private async Task<bool> MayFillAsync(Resize resize, NodeId node, CancellationToken cancellation)
    {
        var replica = new ReplicaReplacement(1, default, default, node, TakesLead: false, 0, ReplacementCause.Fill, "");
        var plan = (await plans.FindAsync(resize.Plan, cancellation))!;
        return gates.Of(plan.Mandate).ForPlan is GateVerdict.Open
            && gates.Of(Mandate.Direct(replacement: replica)).ForAction(1) is GateVerdict.Open;
    }

    private Task<FleetAnswer> ChangeAsync(NodeId node, MemberChange change, Resize resize, CancellationToken cancellation) =>
        fleet.WithMembers(control => control.ChangeMemberAsync(node, change, ResizeDriver.By, $"resize {resize.Plan[..4]}", cancellation));
}
