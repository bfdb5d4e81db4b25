using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Gathers what the planner needs, runs it, and keeps what it found. One at a time.</summary>
internal sealed class PlanMaker(
    IFleet fleet, LoadIntake intake, ScoreKeeper scores, PlanStore plans, SettingsStore settings, IAccessPatterns patterns, ApprovalOptions options, ModelClock clock,
    IScalingStatus? scaling = null, TermsSource? terms = null, EstimateWorker? estimates = null)
{
    /// <summary>The answer before the cluster has reported.</summary>
    public static readonly Outcome NothingMeasured = new("unavailable", "The cluster has not reported any load yet. Try again in a few seconds.");

    private readonly SemaphoreSlim one = new(1, 1);
    private volatile OverloadVerdict? overload;

    /// <summary>Null before the first run for all segments.</summary>
    public OverloadVerdict? Overload => overload;

    /// <summary>Makes a plan for all segments, or for those named. Id of the outcome is the plan's (or of the entry that says why there is none).</summary>
    /// <param name="refreshes">Id of the plan that this one is a newer look at.</param>
    public async Task<Outcome> MakeAsync(Actor by, IReadOnlyList<SegmentId>? only, CancellationToken cancellation, string? refreshes = null)
    {
        await one.WaitAsync(cancellation);
        try
        {
            return await MakeAloneAsync(by, only, refreshes, cancellation);
        }
        finally
        {
            one.Release();
        }
    }

    /// <summary>Proposes a low-priority plan and returns its id; null if none is worthwhile, or another plan is open.</summary>
    public async Task<string?> RebalanceAsync(Actor by, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            return await InputAsync(settings.Now.Scoring, null, cancellation) is { } input
                ? (await ProposeRebalanceAsync(input, by, null, cancellation))?.Hash : null;
        }
        finally
        {
            one.Release();
        }
    }

    /// <summary>Keeps the plan of the given moves and transfers, with what it would do now, in the place of the plan that it was made from. Id of the outcome is the new plan's.</summary>
    /// <param name="headline">The first sentence of its reason; null for the problem that it solves.</param>
    public async Task<Outcome> MakeFromAsync(
        Actor by, StoredPlan from, IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers, string? headline, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            var inForce = settings.Now;
            if (await InputAsync(inForce.Scoring, null, cancellation) is not { } input)
            {
                return NothingMeasured;
            }

            var until = from.Findings.PlannedUntil > input.Now ? from.Findings.PlannedUntil : null;
            var part = (IsLowPriority(from) ? RebalancePlanner.Part(input, inForce.Planning, from.Plan, moves, transfers) : null)
                ?? Planner.Evaluate(input, inForce.Planning, moves, transfers, until);
            var result = PlanText.Write(part, input.Now, headline, terms?.Current);
            if (result.Plan is not { } plan)
            {
                return new Outcome("invalid", "drop: no move would be left. Reject the plan instead.");
            }

            if (Enumerable.Range(1, plan.ActionCount).SelectMany(n => PlanPreconditionCheck.Forbidden(plan, n, input.Scores.Map, new PlanConstraints(input.Constraints))).FirstOrDefault() is { } forbidden)
            {
                return new Outcome("invalid", $"drop: {PlanCheck.Named(forbidden, fleet.State)}.");
            }

            await plans.ProposeAsync(plan, PlanFindings.Of(result, "", input.Now) with { MadeFrom = from.Id, Only = from.Findings.Only, Basis = from.Findings.Basis, CutFrom = from.Largest, IsEstimated = from.Findings.IsEstimated, ForecastAt = input.Scores.ForecastAt }, by, cancellation);
            return new Outcome(null, plan.Reason, plan.Hash);
        }
        finally
        {
            one.Release();
        }
    }

    /// <summary>What a plan would be under other settings; keeps nothing. Null until something was measured.</summary>
    public async Task<PlanningResult?> TryAsync(ScoringOptions scoring, PlanningOptions planning, IReadOnlyList<ConstraintRule> constraints, CancellationToken cancellation) =>
        await InputAsync(scoring, null, cancellation) is { } input
            ? await ComputeThreads.RunAsync(() => Planner.Run(input with { Constraints = ConstraintsOf(constraints) }, planning), cancellation) : null;

    /// <summary>What operators have forbidden, as the planner takes it: the rules given, or those in force.</summary>
    public IReadOnlyList<PlanConstraint> ConstraintsOf(IReadOnlyList<ConstraintRule>? rules) => ConstraintRules.For(
        rules ?? settings.Now.Values.Constraints, fleet.State.Map.SegmentCount, name => fleet.State.Nodes.FirstOrDefault(n => n.Member.Name == name)?.Id, fleet.State.OwnLayout);

    /// <summary>Everything that the planner needs at this moment; null until something was measured.</summary>
    public async Task<PlanningInput?> InputAsync(ScoringOptions scoring, IReadOnlyList<SegmentId>? only, CancellationToken cancellation)
    {
        if (scores.Score(scoring) is not { } board || intake.Live is not { } live)
        {
            return null;
        }

        var now = clock.GetUtcNow();

        // What rests has to be known, however long it is to rest.
        var planning = settings.Now.Planning;
        var rests = Math.Max(60 * options.PastHours, new[] { planning.CoolDownMinutes, planning.ReturnCoolDownMinutes, planning.ReturnTransferMinutes }.Max());
        var since = now.AddMinutes(-rests);
        var past = await PastAsync(since, cancellation);
        return new PlanningInput(now, board, Bytes(live, board.Map.SegmentCount))
        {
            UnderWay = await UnderWayAsync(null, cancellation),
            TransfersUnderWay = await TransfersUnderWayAsync(cancellation),
            Past = [.. past.Moves, .. ClusterMoves.RolledBack(fleet.State.Migrations, since, clock.ToModel)],
            PastTransfers = past.Transfers,
            ReplicasChanging = fleet.State.ReplicaChanges.Where(c => c.Phase is not (ReplicaPhase.Done or ReplicaPhase.Cancelled)).Select(c => c.Group.Shard).ToHashSet(),
            LeadersStay = fleet.Capabilities.HasPrimaries,
            Excluded = fleet.State.Draining.ToHashSet(),
            Constraints = ConstraintsOf(null),
            Frozen = WindowCalendar.Frozen(settings.Now.Values.Windows, now, now.AddHours(scoring.HorizonHours)),
            Until = scaling?.GrowthAt is { } growth && growth > now ? growth : DateTimeOffset.MaxValue,
            Only = only?.ToHashSet(),
            Links = patterns.Links(),
            HotKeys =
            [
                .. HotKeys(live, board)
                    .Concat((fleet.State.HotKeys ?? []).Where(k => k.ShareOfSegment > HotKeySketch.HotShare).Select(k => new HotKeyOf(new SegmentId((ushort)k.Segment), k.Key, k.ShareOfSegment)))
                    .DistinctBy(k => k.Segment),
            ],
            RoundTripMicros = RoundTrips(fleet.State),
            MovesAtOnce = Math.Max(1, fleet.State.Limits.MaxConcurrentMoves),
            MovesPerNode = settings.Now.Values.MovesPerNode,
            ClusterBytesPerSecond = fleet.State.Limits.ClusterBytesPerSecond > 0 ? fleet.State.Limits.ClusterBytesPerSecond : null,
            NodeBytesPerSecond = fleet.State.Limits.NodeBytesPerSecond > 0 ? fleet.State.Limits.NodeBytesPerSecond : null,
            ClockFactor = clock.CurrentFactor,
        };
    }

    /// <summary>Moves that run or wait: of the cluster, and of plans that are going. Those of <paramref name="but"/> are left out, and those that a low-priority plan has yet to start.</summary>
    public async Task<IReadOnlyList<MoveUnderWay>> UnderWayAsync(string? but, CancellationToken cancellation)
    {
        var running = ClusterMoves.UnderWay(fleet.State.Migrations, but).ToList();
        foreach (var plan in await plans.InAsync(PlanStates.Going, cancellation))
        {
            if (plan.Id != but && !IsLowPriority(plan))
            {
                running.AddRange(plan.Plan.Moves.Where(m => plan.Moves.Any(r => r.Number == m.Number && r.MigrationId == 0 && r.Outcome is null))
                    .Select(m => new MoveUnderWay(m.Segment, m.From, m.To)));
            }
        }

        return [.. running.DistinctBy(m => m.Segment)];
    }

    // From the moment when the map names the new leader on, the map tells it.
    private async Task<IReadOnlyList<TransferUnderWay>> TransfersUnderWayAsync(CancellationToken cancellation) =>
    [
        .. (await plans.InAsync(PlanStates.Going, cancellation)).Where(p => !IsLowPriority(p)).SelectMany(p => p.Plan.Transfers.Where(t => p.Moves.Any(r => r.Number == t.Number && r.Outcome is null)))
            .Where(t => fleet.State.Map.Find(t.Shard)?.PreferredLeader != t.To).Select(t => new TransferUnderWay(t.Shard, t.To)).DistinctBy(t => t.Shard),
    ];

    // Actions of low-priority plans and of resizes start no cooldown, or they could block the remedy for a hot spot.
    private async Task<(IEnumerable<PastMove> Moves, IReadOnlyList<PastTransfer> Transfers)> PastAsync(DateTimeOffset since, CancellationToken cancellation)
    {
        var (moves, transfers) = await plans.PastAsync(since, cancellation);
        var exempt = (await plans.ListAsync(cancellation)).Where(p => IsLowPriority(p) || p.Findings.PartOf is not null)
            .SelectMany(p => p.Moves.Where(r => r.Outcome == MoveOutcome.Done).Select(r => (
                Segment: p.Plan.Moves.ElementAtOrDefault(r.Number - 1)?.Segment, p.Plan.TransferOf(r.Number)?.Shard, r.EndedAt))).ToHashSet();
        return (
            moves.Where(m => !exempt.Contains((m.Segment, null, m.EndedAt))),
            [.. transfers.Where(t => !exempt.Contains((null, t.Shard, t.EndedAt)))]);
    }

    private async Task<Outcome> MakeAloneAsync(Actor by, IReadOnlyList<SegmentId>? only, string? refreshes, CancellationToken cancellation)
    {
        var inForce = settings.Now;
        if (await InputAsync(inForce.Scoring, only, cancellation) is not { } input)
        {
            return NothingMeasured;
        }

        var result = await ComputeThreads.RunAsync(
            () => PlanVerifier.WithoutBrokenPlan(input, PlanText.Write(Planner.Run(input, inForce.Planning), input.Now, terms: terms?.Current), inForce.Planning), cancellation);
        overload = only is null ? new OverloadVerdict(UnrelievedOverload.Of(result, terms?.Current ?? ClusterTerms.OwnNodes)) : overload;
        var isEstimated = estimates?.IsGuessed == true && result.Basis is { IsMeasured: false };
        var verdict = AutoApply.Decide(
            inForce.Values,
            result.Plan is { } made ? PolicyFacts.Of(made, result.Figures.Bytes, result.Figures.Confidence, result.Figures.GainMinutes) with { IsEstimated = isEstimated } : PolicyFacts.Nothing, input.Now);

        if (result.Plan is null && only is null && await KeepLowPriorityAsync(input, by, refreshes, cancellation) is { } lowPriority)
        {
            return lowPriority;
        }

        // Nobody has to get used to a plan that a policy is about to begin: it takes the newest.
        var begins = verdict.Approves && result.Plan is { } due && IsDue(due, inForce.Scoring, input.Now);
        if (!begins && only is null && (await plans.InAsync([PlanState.Proposed], cancellation)).LastOrDefault(p => p.Plan.Kind is not (PlanKinds.Membership or PlanKinds.Resize)) is { } kept
            && WaitingPlan.Stays(kept.Plan, input, result, inForce.Planning))
        {
            return new Outcome(null, $"Plan {kept.Id[..4]} is still awaiting approval, and a new plan would not be clearly better.", kept.Id);
        }

        var findings = PlanFindings.Of(result, verdict.Verdict, input.Now) with { Only = only is null ? null : [.. only.Select(s => (int)s.Value)], MadeFrom = refreshes, ForecastAt = input.Scores.ForecastAt, IsEstimated = isEstimated };
        if (result.Plan is not { } plan)
        {
            return new Outcome(null, result.Reason, await plans.NothingToDoAsync(input.Now, input.Scores.Map.Epoch, result.Reason, findings, by.Name, cancellation));
        }

        var waiting = (await plans.InAsync([PlanState.Proposed], cancellation)).FirstOrDefault(p => !IsLowPriority(p) && SameMoves(p.Plan, plan));
        if (waiting is not null && !begins)
        {
            return new Outcome(null, $"Plan {waiting.Id[..4]} has the same actions and is still awaiting approval.", waiting.Id);
        }

        // One that is running already gives way by SecondLook, which lets its migrations in flight finish.
        foreach (var scheduled in (await plans.InAsync([PlanState.Approved, PlanState.Scheduled], cancellation)).Where(IsLowPriority))
        {
            await plans.ChangeAsync(scheduled, PlanState.Stale, input.Now, PlanJob.By, RebalancePlanner.GivesWay, null, cancellation);
        }

        await plans.ProposeAsync(plan, findings, by, cancellation);
        return new Outcome(null, plan.Reason, plan.Hash);
    }

    // With no plan for a hot spot, a low-priority plan is recomputed on request, keeps waiting, or expires. Null: none is waiting now.
    private async Task<Outcome?> KeepLowPriorityAsync(PlanningInput input, Actor by, string? refreshes, CancellationToken cancellation)
    {
        if (refreshes is not null && await plans.FindAsync(refreshes, cancellation) is { } old && IsLowPriority(old))
        {
            return await ProposeRebalanceAsync(input, by, refreshes, cancellation) is { } fresh ? new Outcome(null, fresh.Reason, fresh.Hash) : null;
        }

        if ((await plans.InAsync([PlanState.Proposed], cancellation)).LastOrDefault(IsLowPriority) is not { } waiting)
        {
            return null;
        }

        if (RebalancePlanner.WhyWithdrawn(waiting.Plan, input, settings.Now.Planning) is not { } why)
        {
            return new Outcome(null, $"No hot spot needs a plan. Low-priority plan {waiting.Id[..4]} is still awaiting approval.", waiting.Id);
        }

        await plans.ChangeAsync(waiting, PlanState.Expired, input.Now, PlanJob.By, why, null, cancellation);
        return null;
    }

    private async Task<Plan?> ProposeRebalanceAsync(PlanningInput input, Actor by, string? refreshes, CancellationToken cancellation)
    {
        var inForce = settings.Now;
        if ((await plans.InAsync(PlanStates.Open, cancellation)).Any(p => p.Id != refreshes && p.Plan.Kind != SteeringPlanner.Kind)
            || await ComputeThreads.RunAsync(() => RebalancePlanner.Run(input, inForce.Planning), cancellation) is not { } found)
        {
            return null;
        }

        var result = PlanVerifier.WithoutBrokenPlan(input, PlanText.Write(found, input.Now, terms: terms?.Current), inForce.Planning);
        var findings = PlanFindings.Of(result, "", input.Now) with { MadeFrom = refreshes, ForecastAt = input.Scores.ForecastAt };
        if (result.Plan is not { } plan)
        {
            await plans.NothingToDoAsync(input.Now, input.Scores.Map.Epoch, result.Reason, findings, by.Name, cancellation);
            return null;
        }

        var verdict = AutoApply.Decide(inForce.Values, PolicyFacts.Of(plan, result.Figures.Bytes, result.Figures.Confidence, 0), input.Now);
        await plans.ProposeAsync(plan, findings with { PolicyVerdict = verdict.Verdict }, by, cancellation);
        return plan;
    }

    private static bool IsLowPriority(StoredPlan plan) => plan.Plan.Kind == RebalancePlanner.Kind;

    /// <summary>Whether something of a plan begins while the newest forecast is in use; see <see cref="DuePart"/>.</summary>
    public static bool IsDue(Plan plan, ScoringOptions scoring, DateTimeOffset now) =>
        plan.Replacements.Length + DuePart.Of(plan, now, TimeSpan.FromMinutes(scoring.ForecastMaxAgeMinutes)).Count > 0;

    private static bool SameMoves(Plan one, Plan other) =>
        one.Moves.Select(m => (m.Segment, m.From, m.To)).SequenceEqual(other.Moves.Select(m => (m.Segment, m.From, m.To)))
        && one.Transfers.Select(t => (t.Shard, t.From, t.To)).SequenceEqual(other.Transfers.Select(t => (t.Shard, t.From, t.To)));

    private static long[] Bytes(LiveLoad live, int segments)
    {
        var bytes = live.Now(LoadMetric.DataBytes);
        return [.. Enumerable.Range(0, segments).Select(i => float.IsNaN(bytes[i]) ? 0L : (long)bytes[i])];
    }

    // Of segments that are too hot for any shard those that one key heats.
    private static HotKeyOf[] HotKeys(LiveLoad live, ScoreBoard board) =>
    [
        .. board.Segments.Where(s => s.Peak > board.ThresholdMillicores)
            .SelectMany(s => live.HotKeys(s.Segment, 1).Where(k => k.Share > HotKeySketch.HotShare).Select(k => new HotKeyOf(s.Segment, k.Key, k.Share))),
    ];

    private static Dictionary<(NodeId From, NodeId To), int> RoundTrips(FleetState state)
    {
        var trips = new Dictionary<(NodeId From, NodeId To), int>();
        foreach (var node in state.Nodes)
        {
            foreach (var (other, micros) in node.RoundTripMicros)
            {
                trips[(node.Id, other)] = micros;
            }
        }

        return trips;
    }
}
