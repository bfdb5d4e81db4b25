using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Gathers the planner's input from the cluster, the scores, the settings and the stored plans.</summary>
internal sealed class PlanningInputs(
    IFleet fleet, LoadIntake intake, ScoreKeeper scores, PlanStore plans, SettingsStore settings, IAccessPatterns patterns,
    ApprovalOptions options, ModelClock clock, IScalingStatus scaling, EpisodeStore episodes, CurrentFindings current,
    PastLoadCache history)
{
    /// <summary>Whether the size of every segment was reported since the start.</summary>
    public bool HasAllSizes => intake.Live?.Now(LoadMetric.DataBytes).Take(fleet.State.Map.SegmentCount).Any(float.IsNaN) == false;

    /// <summary>Adds what the engine would refuse, so that no plan of any kind offers it.</summary>
    public static PlanningInput WithEngineChecks(PlanningInput input, IFleet fleet)
    {
        var state = fleet.State;
        input = input with { Stalls = state.Stalls, LeadersStay = fleet.Capabilities.HasPrimaries };
        if (state.AdviceOnly is not null || fleet is not IMoveSafety engine)
        {
            return input;
        }

        return input with
        {
            RefusedTargets = state.RefusedTargets,
            EngineRefusal = (from, to) => engine.WhyRefused(from, to, acceptsFewerCopies: true),
        };
    }

    /// <summary>The constraints as the planner takes them: the rules given, or those in force.</summary>
    public IReadOnlyList<PlanConstraint> ConstraintsOf(IReadOnlyList<ConstraintRule>? rules) =>
        ConstraintRules.For(rules ?? settings.Now.Values.Constraints, fleet.State);

    /// <summary>Null until the cluster was measured.</summary>
    public async Task<PlanningInput?> InputAsync(ScoringOptions scoring, IReadOnlyList<SegmentId>? only, CancellationToken cancellation)
    {
        if (scores.Score(scoring) is not { } board || intake.Live is not { } live)
        {
            return null;
        }

        var (now, state, planning) = (clock.GetUtcNow(), fleet.State, settings.Now.Planning);
        double[] minutes =
            [60 * options.PastHours, planning.CoolDownMinutes, planning.ReturnCoolDownMinutes, planning.ReturnTransferMinutes];
        var since = now.AddMinutes(-minutes.Max());
        var past = await plans.PastAsync(since, cancellation);
        var bytes = live.Now(LoadMetric.DataBytes).Take(board.Map.SegmentCount).Select(size => float.IsNaN(size) ? 0L : (long)size);
        return WithEngineChecks(new PlanningInput(now, board, [.. bytes]), fleet) with
        {
            UnderWay = await UnderWayAsync(null, cancellation),
            TransfersUnderWay = await TransfersUnderWayAsync(cancellation),
            Past = [.. past.Moves, .. ClusterMoves.RolledBack(state.Migrations, since, clock.ToModel)],
            PastTransfers = past.Transfers,
            History = await history.ReadAsync(board, cancellation),
            DismissedAt = await plans.DismissedAtAsync(cancellation),
            ReplicasChanging = state.ReplicaChanges.Where(c => c.Phase is not (ReplicaPhase.Done or ReplicaPhase.Cancelled))
                .Select(c => c.Group.Shard).ToHashSet(),
            Excluded = state.Draining.ToHashSet(),
            Constraints = [.. ConstraintsOf(null), .. await ReservationsAsync(null, cancellation)],
            Frozen = WindowCalendar.Frozen(settings.Now.Values.Windows, now, now.AddHours(scoring.HorizonHours)),
            Until = scaling.GrowthAt is { } growth && growth > now ? growth : DateTimeOffset.MaxValue,
            Only = only?.ToHashSet(),
            Links = patterns.Links(),
            HotKeys = [.. HotKeys(live, board, state).Where(key => key.Share > HotKeySketch.HotShare).DistinctBy(key => key.Segment)],
            RoundTripMicros = state.Nodes
                .SelectMany(node => node.RoundTripMicros.Select(trip => ((node.Id, trip.Key), trip.Value))).ToDictionary(),
            MovesAtOnce = Math.Max(1, state.Limits.MaxConcurrentMoves),
            MovesPerNode = settings.Now.Values.MovesPerNode,
            ClusterBytesPerSecond = state.Limits.ClusterBytesPerSecond > 0 ? state.Limits.ClusterBytesPerSecond : null,
            NodeBytesPerSecond = state.Limits.NodeBytesPerSecond > 0 ? state.Limits.NodeBytesPerSecond : null,
            ClockFactor = clock.CurrentFactor,
        };
    }

    /// <summary>What a plan that exists is valued by, without the rules.</summary>
    public async Task<PlanningInput> ForReviewAsync(ScoreBoard board, IReadOnlyList<MoveUnderWay> underWay,
        CancellationToken cancellation) =>
        new(board.MadeAt, board, new long[board.Map.SegmentCount])
        {
            UnderWay = underWay,
            History = await history.ReadAsync(board, cancellation),
            Episodes = episodes.Log,
        };

    /// <summary>Null until the cluster was measured.</summary>
    /// <param name="but">The manual plan that is checked again; null for a new one.</param>
    public async Task<ManualFacts?> ManualFactsAsync(string? but, ClusterTerms terms, CancellationToken cancellation)
    {
        if (await InputAsync(settings.Now.Scoring, null, cancellation) is not { } input)
        {
            return null;
        }

        var state = fleet.State;
        var engine = state.AdviceOnly is null ? fleet as IMoveSafety : null;
        var planned =
            from plan in await plans.InAsync(PlanStates.Going, cancellation)
            where plan.Id != but
            from row in plan.Moves
            where row.Outcome is null && row.Number <= plan.Plan.Moves.Length
            select (plan.Plan.Moves[row.Number - 1].Segment, plan.Id);
        input = input with { Constraints = ConstraintsOf(null), UnderWay = await UnderWayAsync(but, cancellation) };
        return new ManualFacts(state, input, terms)
        {
            Planned = planned.ToLookup(move => move.Segment, move => move.Id),
            EngineRefusal = (source, target) => engine?.WhyRefused(source, target, acceptsFewerCopies: false),
        };
    }

    /// <summary>Whether the sizes of a plan's segments, and the memory use of its targets, were reported since the start.</summary>
    public bool IsMeasured(Plan plan)
    {
        if (intake.Live is not { } live)
        {
            return false;
        }

        var (state, sizes) = (fleet.State, live.Now(LoadMetric.DataBytes));
        var targets = plan.Moves.SelectMany(move => state.Map.Find(move.To)?.Replicas ?? []).Distinct();
        return plan.Moves.All(move => !float.IsNaN(sizes.ElementAtOrDefault(move.Segment.Value)))
            && targets.All(node => state.Find(node) is not { IsServing: true } || live.UseOf(node) is not null);
    }

    /// <summary>
    /// A pin for each open manual plan and each late one, which keeps the planner from moving its segments first. One that is only
    /// proposed gives way on a full node.
    /// </summary>
    /// <param name="but">The plan that is being checked; otherwise null.</param>
    public async Task<IReadOnlyList<PlanConstraint>> ReservationsAsync(string? but, CancellationToken cancellation)
    {
        var state = fleet.State;
        bool IsFull(ShardId shard) => episodes.Log.Of(state.Find(state.LeaderOf(shard))?.Member.Name) is { Load: >= PlanLimits.Full };
        return
        [
            .. from plan in await plans.InAsync(PlanStates.Open, cancellation)
               where plan.Id != but && (plan.IsManual || IsLate(plan))
               where !(plan.State == PlanState.Proposed && plan.Plan.Moves.Any(move => IsFull(move.From)))
               let segments = plan.Plan.Moves.Select(move => move.Segment).ToHashSet()
               let name = $"{(plan.IsManual ? "manual" : "scheduled")} plan {plan.Id[..4]}"
               select new PlanConstraint(name, ConstraintKind.Pin, segments, new HashSet<NodeId>()),
        ];
    }

    /// <summary>The moves that run, and those that approved plans will start, except low-priority, late and distant ones.</summary>
    /// <param name="but">The plan whose moves are left out.</param>
    public async Task<IReadOnlyList<MoveUnderWay>> UnderWayAsync(string? but, CancellationToken cancellation)
    {
        // The queue of a Valkey or Redis Cluster also holds the moves of a late plan.
        var going = (await GoingAsync(cancellation)).ToList();
        var migrations = fleet.State.Migrations.Where(m => !m.IsHeld || going.Exists(plan => plan.Id == m.PlanHash));
        var running = ClusterMoves.UnderWay([.. migrations], but).ToList();
        var waiting = going.Where(plan => plan.Id != but).SelectMany(plan => plan.Plan.Moves
            .Where(move => plan.Moves.Any(row => row.Number == move.Number && row.MigrationId == 0 && row.Outcome is null))
            .Select(move => new MoveUnderWay(move.Segment, move.From, move.To)));

        // An urgent plan may move a segment on from its rollback window.
        return [.. running.Concat(waiting).OrderBy(move => move.HasArrived).DistinctBy(move => move.Segment)];
    }

    private static IEnumerable<HotKeyOf> HotKeys(LiveLoad live, ScoreBoard board, FleetState state) => board.Segments
        .Where(segment => segment.Peak > board.ThresholdMillicores)
        .SelectMany(segment => live.HotKeys(segment.Segment, 1).Select(key => new HotKeyOf(segment.Segment, key.Key, key.Share)))
        .Concat((state.HotKeys ?? []).Select(key => new HotKeyOf(new SegmentId((ushort)key.Segment), key.Key, key.ShareOfSegment)));

    private async Task<IEnumerable<StoredPlan>> GoingAsync(CancellationToken cancellation) =>
        (await plans.InAsync(PlanStates.Going, cancellation)).Where(plan => !plan.IsLowPriority && !IsDistant(plan) && !IsLate(plan));

    // A pause delays any other plan as well, and the planner replaces a policy's plan itself once an overload overtakes it.
    private bool IsLate(StoredPlan plan)
    {
        var now = clock.GetUtcNow();
        if (plan.State == PlanState.Proposed || plan.IsLowPriority || plan.IsScheduledByPolicy(now) || fleet.State.Halted)
        {
            return false;
        }

        return current.EtaOf(plan) is { LateFor: not null } eta && eta.Start > now + EtaEstimate.Grace;
    }

    // A manual plan may be weeks away. If it counted as done, it would hide the overloads before its start from the planner.
    private bool IsDistant(StoredPlan plan)
    {
        if (plan is not { IsChosenByOperator: true, State: PlanState.Scheduled } || scores.Newest is not { } board)
        {
            return false;
        }

        var firstOverload = board.Shards.Select(shard => shard.CrossesAt).Concat(board.Nodes.Select(node => node.CrossesAt)).Min();
        return firstOverload is null || plan.StartAt > firstOverload;
    }

    // A transfer is no longer under way once the map names the new leader.
    private async Task<IReadOnlyList<TransferUnderWay>> TransfersUnderWayAsync(CancellationToken cancellation) =>
    [
        .. (await GoingAsync(cancellation))
            .SelectMany(plan => plan.Plan.Transfers.Where(t => plan.Moves.Any(row => row.Number == t.Number && row.Outcome is null)))
            .Where(t => fleet.State.Map.Find(t.Shard)?.PreferredLeader != t.To)
            .Select(t => new TransferUnderWay(t.Shard, t.To)).DistinctBy(t => t.Shard),
    ];
}
