using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Capacity;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Whether a kept plan still holds, with the cluster as it is now.</summary>
internal sealed class PlanCheck(
    IFleet fleet, ScoreKeeper scores, PlanningInputs inputs, SettingsStore settings, IScalingStatus scaling,
    TermsSource terms)
{
    public static readonly Outcome NotMeasured = new(
        "unavailable", "The size of the data or the target's free memory has not been reported yet. Try again in a few seconds.");

    private (string Plan, int Left, ScoreBoard? Scores, IReadOnlyDictionary<int, Objection> Found) looked = ("", 0, null, new Dictionary<int, Objection>());

    /// <summary>The failed preconditions in words; empty when the plan holds.</summary>
    public async Task<IReadOnlyList<string>> FailuresAsync(StoredPlan plan, CancellationToken cancellation)
    {
        if (plan.Damage is { } damage)
        {
            return [damage];
        }

        var state = fleet.State;
        if (plan.Plan.Resize is { } resize)
        {
            return !scaling.IsAllowed ? ["scaling needs --allow-scaling"]
                : ResizeBounds.WhyStale(resize, CapacityBasis.SizeOf(state, fleet.Capabilities), settings.Now.Values) is { } why ? [why] : [];
        }

        var alive = state.Nodes.Where(n => n.IsServing).Concat(PlanWaits.Awaited(plan, state)).Select(n => n.Id).ToHashSet();
        var underWay = await inputs.UnderWayAsync(plan.Id, cancellation);

        // A revert uses the retained copies, or waits until they are dropped.
        underWay = [.. underWay.Where(move => plan.Reverts is null || !move.HasArrived)];

        // By the limits in force, as the plan was made: who changes one and approves the plan that follows would be told that it is stale.
        var board = scores.Current;
        if (plan.Findings.Basis is { IsUrgent: true } && board is not null)
        {
            underWay = new PlanningInput(board.MadeAt, board, []) { UnderWay = underWay }.ForFullNodes().UnderWay;
        }

        // What other plans move counted as done when this one was made; where it did not count now, their moves would look like another forecast.
        // Without a forecast the current load says nothing about the peaks that a predictive plan was made for.
        // Measured load changes with every poll. The rollout judges such a plan by whether it still helps.
        var isMeasured = plan.IsForMeasuredLoad || plan.Findings.Restated is { WasMeasured: true };
        var peaks = board is not null && !isMeasured && !scores.HasRestoredForecast
            && (board.Reactive is null || plan.Plan.Kind != Planner.Predictive)
            && !await IsUsefulAsync(plan, board, underWay, cancellation) ? PlanPreconditionCheck.ShardPeaks(board, [.. MovedSince(board), .. underWay]) : new Dictionary<ShardId, double>();
        var begun = plan.Moves.Where(m => m.MigrationId != 0 || m.StartedAt is not null || m.Outcome is not null).Select(m => m.Number).ToHashSet();

        // A drain cannot wait for a manual plan.
        var reserved = plan.Plan.Kind is PlanKinds.Manual or PlanKinds.Membership ? [] : await inputs.ReservationsAsync(plan.Id, cancellation);
        List<string> failures =
        [
            .. PlanPreconditionCheck.Failures(
                    plan.Plan, state.Map, alive, peaks, underWay, begun, [.. inputs.ConstraintsOf(null), .. reserved])
                .Select(f => NodeNames.In(f, state)),
            .. board is not null && plan.Plan.Kind is not (PlanKinds.Membership or PlanKinds.Manual)
                ? PlanPreconditionCheck.WithoutRoom(plan.Plan, board, begun) : [],
            .. plan.Plan.Moves.Where(m => !begun.Contains(m.Number)).Select(m => PlanSlots.WhyChanged(plan.Plan, plan.Findings.Slots, m.Number, state)).OfType<string>(),
            .. board is not null && plan.IsBalance && begun.Count == 0 ? Overloads(plan, board.Likely(), underWay) : [],
            .. fleet.Capabilities.HasPrimaries ? PlanSlots.LastSlots(plan.Plan, state) : [],
        ];
        if (plan.IsManual && failures.Count == 0 && await inputs.ManualFactsAsync(plan.Id, terms.Current, cancellation) is { } facts
            && new ManualRules(facts).WhyNot(plan.Plan) is { } refusal)
        {
            failures.Add(refusal.Detail.TrimEnd('.'));
        }

        return [.. failures.Distinct()];
    }

    /// <summary>Whether a manual plan has to wait, as after a restart, because it is unknown if its data fits on the target.</summary>
    public bool AwaitsMeasurement(StoredPlan plan) =>
        plan is { IsChosenByOperator: true, State: PlanState.Proposed or PlanState.Approved or PlanState.Scheduled }
        && !inputs.IsMeasured(plan.Plan);

    /// <summary>A node of a plan that has not reported since the start, and would count as idle; null if there is none.</summary>
    public Member? UnreportedNode(StoredPlan plan) =>
        IsJudgedByLoad(plan) && scores.Current is { } board ? UnreportedNode(plan, board) : null;

    /// <summary>Updates a plan's findings with the time over the limits that it would still save; null before the cluster was measured.</summary>
    public async Task<Func<PlanFindings, PlanFindings>?> ReassessAsync(StoredPlan plan, DateTimeOffset now, CancellationToken cancellation)
    {
        if (scores.Current is not { } board)
        {
            return null;
        }

        MoveUnderWay[] underWay = [.. MovedSince(board), .. await inputs.UnderWayAsync(plan.Id, cancellation)];
        var until = plan.Findings.PlannedUntil > now ? plan.Findings.PlannedUntil : null;
        var found = await ComputeThreads.RunUrgentAsync(
            () => PlanEffects.Of(plan.Plan, plan.Shown(board), settings.Now.Planning, underWay, until), cancellation);
        return findings => findings with { MinutesOverBefore = found.MinutesOverBefore, MinutesOverAfter = found.MinutesOverAfter, GainMinutes = found.GainMinutes, ReassessedAt = now };
    }

    /// <summary>What the newest scores have against an action of a plan that runs and has not begun it; null where they have nothing, or where the plan is not for the hours ahead. One caller at a time.</summary>
    public async Task<Objection?> ObjectionAsync(StoredPlan plan, int number, CancellationToken cancellation)
    {
        if (!IsJudgedByLoad(plan) || scores.Current is not { } board || UnreportedNode(plan, board) is not null)
        {
            return null;
        }

        var left = plan.Moves.Where(m => m is { MigrationId: 0, StartedAt: null, Outcome: null }).Select(m => m.Number).ToHashSet();
        if (looked.Plan != plan.Id || (looked.Left != left.Count && !IsScaleIn(plan)) || !ReferenceEquals(looked.Scores, board))
        {
            var begun = plan.Moves.Where(m => m.Outcome is null && !left.Contains(m.Number)).Select(m => m.Number).ToHashSet();
            MoveUnderWay[] underWay = [.. MovedSince(board), .. await inputs.UnderWayAsync(plan.Id, cancellation), .. plan.Plan.Moves.Where(m => begun.Contains(m.Number)).Select(m => new MoveUnderWay(m.Segment, m.From, m.To))];
            var input = await inputs.ForReviewAsync(board, underWay, cancellation) with
            {
                Constraints = inputs.ConstraintsOf(null),
                TransfersUnderWay = [.. plan.Plan.Transfers.Where(t => begun.Contains(t.Number)).Select(t => new TransferUnderWay(t.Shard, t.To)), .. TransferredSince(board)],
            };
            looked = (plan.Id, left.Count, board, MoveReview.Of(input, settings.Now.Planning, plan.Plan, left, plan.Findings.Basis ?? PlanBasis.Forecast));
        }

        return looked.Found.GetValueOrDefault(number);
    }

    // A plan that keeps its value outlives a change of the forecast.
    private async Task<bool> IsUsefulAsync(StoredPlan plan, ScoreBoard board, IReadOnlyList<MoveUnderWay> underWay, CancellationToken cancellation)
    {
        if (plan.Plan.Kind is not (Planner.Predictive or Planner.Reactive))
        {
            return false;
        }

        var input = await inputs.ForReviewAsync(board, [.. MovedSince(board), .. underWay], cancellation);
        return StandingPlan.IsUseful(Valuation.Of(plan.Plan, input.For(plan.Findings.Basis ?? PlanBasis.Forecast), settings.Now.Planning));
    }

    // The load may have changed since the plan was made.
    private IEnumerable<string> Overloads(StoredPlan plan, ScoreBoard board, IReadOnlyList<MoveUnderWay> underWay) =>
        from node in PlanEffects.Of(plan.Plan, board, settings.Now.Planning, underWay, null).Nodes.Zip(board.Members)
        where node.First.After > Math.Max(board.ComfortZone, node.First.Before ?? 0) + PlanLimits.Margin
        select $"it would now take {node.Second.Member.Name} to {Show.Percent(node.First.After ?? 0)} of its CPU";

    private static bool IsScaleIn(StoredPlan plan) => plan.Findings is { PartOf: not null, Basis.IsDrain: true };

    private static bool IsJudgedByLoad(StoredPlan plan) =>
        plan.Plan.Kind is not (PlanKinds.Membership or PlanKinds.Manual or PlanKinds.Balance or PlanKinds.Resize or SteeringPlanner.Kind)
        || IsScaleIn(plan);

    private static Member? UnreportedNode(StoredPlan plan, ScoreBoard board) => board.Members
        .Where(node => node is { Alive: true, TakesLoad: true, Use: null }).Select(node => node.Member)
        .FirstOrDefault(member => plan.Plan.Preconditions.MembersUsed.Contains(member.Id));

    // Scores are a few seconds old, and a small move takes less. Without it, the second half of a swap would look harmful or needless.
    private IEnumerable<MoveUnderWay> MovedSince(ScoreBoard board) => board.Map.Owners.Zip(fleet.State.Map.Owners).Index()
        .Where(owners => owners.Item.First != owners.Item.Second)
        .Select(owners => new MoveUnderWay(new SegmentId((ushort)owners.Index), owners.Item.First, owners.Item.Second));

    private IEnumerable<TransferUnderWay> TransferredSince(ScoreBoard board) => fleet.State.Map.Shards
        .Where(shard => board.Map.Find(shard.Id)?.PreferredLeader != shard.PreferredLeader)
        .Select(shard => new TransferUnderWay(shard.Id, shard.PreferredLeader));
}
