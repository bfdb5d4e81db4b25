using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>
/// Carries approved plans out: what is due is a row, so a restart goes on where it was. The cluster knows each move by its id and begins it once,
/// however often it is asked; it also holds the limits and the halt, so here nothing is counted twice.
/// </summary>
internal sealed partial class RolloutDriver(
    PlanStore plans, PlanCheck check, PlanGates gates, IFleet fleet, SettingsStore settings, Func<double> clientP99Ms, RolloutOptions options, ModelClock clock, TimeProvider realTime, ILogger<RolloutDriver> log,
    LeaseTerm? term = null) : BackgroundService
{
    /// <summary>Name under which the rollout acts.</summary>
    public const string By = StoredPlan.RolloutActor;

    private readonly AdviceTracker advice = new(plans);
    private readonly RollbackTracker rollbacks = new(plans);
    private readonly RollbackWindows windows = new(fleet, plans);
    private readonly OverduePlans overdue = new(plans, check, log);
    private readonly ChangeGate gate = new(realTime);
    private readonly StartRetries retries = new(options.MaxStartTries);
    private readonly Dictionary<MoveId, int> missing = [];

    // Moves that were started and that the fleet's snapshot may not show yet.
    private readonly List<(string Plan, Move Move, ulong Migration)> started = [];
    private bool hasPlans;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(options.PollMs), realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            try
            {
                await (hasPlans || gate.Opens((plans.Version, fleet.State)) ? TurnAsync(stopping) : Task.CompletedTask);
            }
            catch (Exception e) when (e is Microsoft.EntityFrameworkCore.DbUpdateException or System.Data.Common.DbException)
            {
                Failed(log, e);
            }
        }
    }

    /// <summary>Begins what is due, starts what may start, notes what has ended. Does nothing before the cluster was heard: what is not known yet is no reason to end anything.</summary>
    public async Task TurnAsync(CancellationToken cancellation)
    {
        if (fleet.State is not { AnsweredAt: not null, Map.SegmentCount: > 0 } || term is { IsHeld: false })
        {
            return;
        }

        await settings.ResolveDoubtAsync(cancellation);
        await advice.TurnAsync(fleet.State, clock.GetUtcNow(), cancellation);
        await rollbacks.PollAsync(fleet.State.Migrations, clock.GetUtcNow(), cancellation);
        hasPlans = false;
        foreach (var plan in await plans.InAsync(PlanStates.Going, cancellation))
        {
            hasPlans = true;
            await ApartAsync(plan, plan.Damage is not null ? FailDamagedAsync : plan.State == PlanState.Running ? RunAsync : MaybeBeginAsync, cancellation);
        }

        foreach (var plan in await plans.StoppingAsync(cancellation))
        {
            hasPlans = true;
            await ApartAsync(plan, WindDownAsync, cancellation);
        }

        await NoteDropsAsync(cancellation);
        await overdue.PollAsync(clock.GetUtcNow(), cancellation);
    }

    private async Task MaybeBeginAsync(StoredPlan plan, CancellationToken cancellation)
    {
        var gate = await gates.OfAsync(plan, cancellation);
        var (now, verdict) = (clock.GetUtcNow(), gate.ForPlan);
        if (verdict is GateVerdict.Lapsed lapse)
        {
            // Leader balancing and the moves of a resize have no approval that a person could renew.
            var next = plan.Plan.Kind == SteeringPlanner.Kind || plan.Findings.PartOf is not null ? PlanState.Stale : PlanState.Proposed;
            await plans.ChangeAsync(plan, next, now, By, PlanWaits.Of(lapse)!.Detail, null, cancellation);
            return;
        }

        if (verdict is GateVerdict.Expired expiry)
        {
            await plans.ChangeAsync(plan, PlanState.Expired, now, By, expiry.Why, null, cancellation);
            return;
        }

        // A shard does not come back, and a plan that waited for it would hide its overload until its start.
        if (fleet.State is { AnsweredAt: not null, Map: { SegmentCount: > 0 } map }
            && plan.Plan.Moves.FirstOrDefault(move => map.Find(move.To) is null) is { } lost)
        {
            await plans.ChangeAsync(plan, PlanState.Stale, now, By, $"shard {lost.To} is no longer in the map (epoch {map.Epoch})", null, cancellation);
            return;
        }

        if (plan.StartAt > now)
        {
            return;
        }

        if (WhyOutdated(plan) is { } outdated)
        {
            await plans.ChangeAsync(plan, PlanState.Stale, now, By, outdated, null, cancellation);
            return;
        }

        if ((PlanWaits.Of(verdict) ?? WhyNotReady(plan)) is { } held)
        {
            await RecordOpeningAsync(plan, gate, cancellation);
            await HoldAsync(plan, held, cancellation);
            return;
        }

        if (await check.FailuresAsync(plan, cancellation) is { Count: > 0 } failures)
        {
            await plans.ChangeAsync(plan, PlanState.Stale, now, By, string.Join("; ", failures), null, cancellation);
            return;
        }

        await plans.SetWaitAsync(plan, null, cancellation);
        await overdue.MaybeReassessAsync(plan, now, cancellation);
        await plans.ChangeAsync(plan, PlanState.Running, now, By, Words.Actions(plan.Plan), null, cancellation);
    }

    /// <summary>What moves now: what the cluster shows, and what was started and is not shown yet.</summary>
    private RolloutPlaces Places(FleetState state)
    {
        var (shown, ids) = (state.Migrations.Select(m => (m.PlanHash, m.MoveNumber)).ToHashSet(), state.Migrations.Select(m => m.Id).ToHashSet());
        var moving = state.Migrations.Where(m => m.Phase.TakesPlace() && m is { NotBeforeUnixMs: 0, IsHeld: false, Phase: not MigrationPhase.RollingBack }).Select(m => (m.From, m.To))
            .Concat(started.Where(s => !shown.Contains((s.Plan, s.Move.Number)) && !ids.Contains(s.Migration)).Select(s => (s.Move.From, s.Move.To)));
        return RolloutPlaces.Of(moving, state, fleet.Capabilities, settings.Now.Values.MovesPerNode);
    }

    private async Task RunAsync(StoredPlan plan, CancellationToken cancellation)
    {
        var state = fleet.State;
        var start = await gates.OfAsync(plan, cancellation);
        if (plan.Plan.Resize is not null && start.ForPlan is GateVerdict.Lapsed lapse)
        {
            await plans.ChangeAsync(plan, PlanState.Halted, clock.GetUtcNow(), By, PlanWaits.Of(lapse)!.Detail, null, cancellation);
            return;
        }

        var held = PlanWaits.Of(start.ForPlan) ?? WhyNotReady(plan);
        await HoldAsync(plan, held, cancellation);
        var known = plan.MigrationsIn(state);
        var (moving, waiting, places) = (0, 0, Places(state));

        var replacing = plan.Moves.Count(m => m.Outcome is null && m.MigrationId != 0 && plan.Plan.ReplacementOf(m.Number) is not null);

        var begins = new List<PlanMoveRow>();
        PlanWait? postponed = null;

        // The cheapest first: the moves were planned for the leaders that there are then.
        var leading = plan.Moves.Any(m => m.Outcome is null && plan.Plan.TransferOf(m.Number) is not null);

        // Installing a replica occupies a node's store, so a new node does that before it leads any keys.
        var installing = plan.Moves.Any(m => m.Outcome is null && plan.Plan.ReplacementOf(m.Number)?.Cause == ReplacementCause.Fill);
        foreach (var row in plan.Moves.Where(m => m.Outcome is null))
        {
            var isMove = row.Number <= plan.Plan.Moves.Length;
            var isDue = held is null && (isMove ? !leading && !installing && HasCome(plan, row) : plan.Plan.TransferOf(row.Number) is not null && HasCome(plan, row));
            if (row is { StartedAt: null, MigrationId: 0 } && !known.ContainsKey(row.Number) && await SpareAsync(plan, row, start, isDue, cancellation))
            {
                continue;
            }

            if (isDue && row is { StartedAt: null, MigrationId: 0 } && await check.ObjectionAsync(plan, row.Number, cancellation) is { } busy)
            {
                (isDue, postponed) = (false, new PlanWait(PlanWaitKind.TargetBusy, busy.Reason));
            }

            if (plan.Plan.TransferOf(row.Number) is { } transfer)
            {
                moving += await TransferAsync(plan, row, transfer, state, isDue, cancellation) ? 1 : 0;
            }
            else if (plan.Plan.ReplacementOf(row.Number) is { } replacement)
            {
                var mayBegin = held is null && replacing < options.MaxReplicaChanges;
                replacing += row.MigrationId == 0 && mayBegin ? 1 : 0;
                waiting += await ReplaceAsync(plan, row, replacement, state, mayBegin, cancellation) ? 1 : 0;
            }
            else if (known.TryGetValue(row.Number, out var migration))
            {
                missing.Remove(new MoveId(plan.Id, row.Number));
                await MaybeWithdrawAsync(migration, start, row, cancellation);
                moving += await FollowAsync(plan, row, migration, cancellation) ? 1 : 0;
            }
            else if (row.MigrationId != 0)
            {
                moving += await MissAsync(plan, row, state, cancellation) ? 1 : 0;
            }
            else if (isDue && await windows.TryEndAsync(plan, row, cancellation) && places.TryTake(plan.Plan.Moves[row.Number - 1].From, plan.Plan.Moves[row.Number - 1].To))
            {
                // Whether the moves behind it are still needed is judged as if it had begun.
                moving++;
                row.StartedAt = clock.GetUtcNow();
                begins.Add(row);
            }
            else
            {
                waiting++;
            }
        }

        await StartAsync(plan, begins, cancellation);
        if (held is null && plan.Plan.Resize is null)
        {
            await plans.SetWaitAsync(plan, retries.WaitOf(plan.Id) ?? postponed ?? IdleRollout.Why(plan, state, clock.GetUtcNow()), cancellation);
        }

        // The driver of resizes ends those.
        if (moving + waiting == 0 && plan.Plan.Resize is null)
        {
            await FinishAsync(plan, cancellation);
        }
    }

    private static string ApproverOf(StoredPlan plan) => plan.Approval?.By ?? By;

    /// <summary>Notes the phase; true while the move is under way.</summary>
    private async Task<bool> FollowAsync(StoredPlan plan, PlanMoveRow row, MigrationStatus migration, CancellationToken cancellation)
    {
        if (row.MigrationId == 0)
        {
            // The cluster accepted the start, but its response was lost or the control plane ended before storing it.
            row.StartedAt ??= clock.GetUtcNow();
            await RecordStartAsync(plan, row, migration.Id, cancellation);
        }

        // From its commit on the move is done; what follows keeps or drops the former owner's copy, and an undoing is a migration of its own.
        // Without a retained copy, Cleaning is the confirmation that has to come before "done".
        if (migration.Phase.TakesPlace() || (migration.Phase == MigrationPhase.Cleaning && !fleet.Capabilities.RetainsCopies))
        {
            if (row.Phase != (byte)migration.Phase || row.MigrationId != (long)migration.Id)
            {
                // The cluster itself tries a move again; here it is only told.
                var again = migration.Attempt > 1 && row.MigrationId != (long)migration.Id && fleet.State.Migrations.FirstOrDefault(m => m.RetriedBy == migration.Id) is { } before
                    ? new AuditEntry(By, "move-retried", $"move {row.Number}", $"attempt {migration.Attempt}; migration {before.Id}: {ClusterMoves.WhyCancelled(before)}", plan.Id) : null;
                row.MigrationId = (long)migration.Id;
                row.Phase = (byte)migration.Phase;
                row.StartedAt ??= clock.GetUtcNow();
                await plans.SaveMoveAsync(row, again, cancellation);
            }

            return true;
        }

        if (plan.State == PlanState.Running && migration.Base != 0 && ClusterMoves.HasFailed(migration))
        {
            var detail = $"rollback {migration.Id} failed, so the segment is copied: {ClusterMoves.WhyCancelled(migration)}";
            (row.MigrationId, row.Phase, row.StartedAt) = (0, null, null);
            await plans.SaveMoveAsync(row, new AuditEntry(By, "move-retried", $"move {row.Number}", detail, plan.Id), cancellation);
            return true;
        }

        row.MigrationId = (long)migration.Id;

        // That the former copy is dropped is noted by itself.
        row.Phase = (byte)(migration.Phase.IsCommitted() && fleet.Capabilities.RetainsCopies ? MigrationPhase.Retaining : migration.Phase);
        var outcome = migration.Phase.IsCommitted() ? MoveOutcome.Done : migration.Phase == MigrationPhase.RolledBack ? MoveOutcome.RolledBack
            : !fleet.Capabilities.RetainsCopies && migration.Log.Any(e => e.Phase == MigrationPhase.Cleaning) ? $"{MoveOutcome.Unconfirmed}: {migration.Log[^1].Reason}" : MoveOutcome.Cancelled;
        if (outcome == MoveOutcome.Cancelled && WithdrawnAs(migration) is { } withdrawn)
        {
            outcome = withdrawn;
        }
        else if (outcome == MoveOutcome.Cancelled && ClusterMoves.IsCancelledByOperator(migration))
        {
            await NoteCancelledAsync(plan, row, cancellation);
        }

        if (migration.Harm is { } harm)
        {
            await plans.UpdateFindingsAsync(plan.Id, findings => findings with { Harm = harm }, null, cancellation);
        }

        await EndAsync(plan, row, outcome, cancellation);
        return false;
    }

    private Task NoteCancelledAsync(StoredPlan plan, PlanMoveRow row, CancellationToken cancellation) => plans.UpdateFindingsAsync(
        plan.Id, findings => findings with { CancelledByOperator = [.. findings.CancelledByOperator.Union([row.Number])] }, null, cancellation);

    /// <summary>
    /// A started move that the snapshot does not show: the snapshot is older than the start, or of a node that lags behind, or the cluster has
    /// forgotten the ended migration. Only after many turns in a row is it the last; then the segment's owner tells how it ended. True while it may yet appear.
    /// </summary>
    private async Task<bool> MissAsync(StoredPlan plan, PlanMoveRow row, FleetState state, CancellationToken cancellation)
    {
        var id = new MoveId(plan.Id, row.Number);
        var count = missing[id] = missing.GetValueOrDefault(id) + 1;
        if (count < options.MaxMissingTurns)
        {
            return true;
        }

        missing.Remove(id);
        if (row.Number > plan.Plan.Moves.Length)
        {
            await EndAsync(plan, row, $"no longer followed: {plan.Damage ?? "the plan has no such move"}", cancellation);
            return false;
        }

        var move = plan.Plan.Moves[row.Number - 1];
        await EndAsync(plan, row, state.Map.SegmentCount > move.Segment.Value && state.Map.OwnerOf(move.Segment) == move.To ? MoveOutcome.Done : MoveOutcome.Cancelled, cancellation);
        return false;
    }

    private async Task StartAsync(StoredPlan plan, List<PlanMoveRow> rows, CancellationToken cancellation)
    {
        var mayStart = rows.Count == 0 ? null : await MayStartAsync(plan, cancellation);
        rows = rows.FindAll(row => mayStart!(row));
        foreach (var row in rows.ToList())
        {
            if (await windows.TryRollBackAsync(plan, row, ApproverOf(plan), cancellation) is { } answer)
            {
                rows.Remove(row);
                await NoteStartAsync(plan, row, answer, cancellation);
            }
        }

        if (rows.Count == 0)
        {
            return;
        }

        var by = ApproverOf(plan);
        var approved = plan.Findings.PartOf is { } resize ? await plans.FindAsync(resize, cancellation) : plan;
        var acceptedStallMs = approved is { ApprovedByPerson: not null, Findings.Stall: { } stall } ? PlanStalls.Tolerance * stall.LongestMs : 0;
        var requests = rows.Select(r => plan.Plan.Moves[r.Number - 1]).Select(m => new StartMigration(plan.Id, m.Number, m.Segment, m.From, m.To, by, m.Reason)
        {
            Limits = NodeLimits.For(m, fleet.State, settings.Now.Scoring.ComfortZone),
            AcceptedStallMs = acceptedStallMs,
        });
        var answers = await fleet.StartMovesAsync([.. requests], cancellation);
        foreach (var (row, answer) in rows.Zip(answers))
        {
            await NoteStartAsync(plan, row, answer, cancellation);
        }
    }

    private async Task NoteStartAsync(StoredPlan plan, PlanMoveRow row, FleetAnswer answer, CancellationToken cancellation)
    {
        var move = plan.Plan.Moves[row.Number - 1];
        var id = new MoveId(plan.Id, move.Number);
        if (answer.Accepted)
        {
            started.Add((plan.Id, move, answer.Id));
            await RecordStartAsync(plan, row, answer.Id, cancellation);
            return;
        }

        row.StartedAt = null;
        if (answer.Refusal == FleetRefusal.OverComfort && NodeLimits.OwnLimit(fleet.State) is { } remedy)
        {
            answer = answer with { Detail = $"{answer.Detail} {remedy}" };
        }

        if (!retries.MayRetry(id, answer))
        {
            await EndAsync(plan, row, $"refused: {answer.Detail ?? answer.Code}", cancellation);
        }
    }

    private async Task RecordStartAsync(StoredPlan plan, PlanMoveRow row, ulong migration, CancellationToken cancellation)
    {
        row.MigrationId = (long)migration;
        retries.Forget(new MoveId(plan.Id, row.Number));

        // A damaged plan has no moves to describe.
        var detail = plan.Plan.Moves.ElementAtOrDefault(row.Number - 1) is { } move
            ? $"segment {move.Segment} from {move.From} to {move.To}, migration {migration}: {move.Reason}" : $"migration {migration}";
        await plans.SaveMoveAsync(row, new AuditEntry(By, "move-started", $"move {row.Number}", detail, plan.Id), cancellation);
    }

    private async Task EndAsync(StoredPlan plan, PlanMoveRow row, string outcome, CancellationToken cancellation)
    {
        retries.Forget(new MoveId(plan.Id, row.Number));
        postponements.Forget(new MoveId(plan.Id, row.Number));
        row.Outcome = outcome;
        row.EndedAt = clock.GetUtcNow();
        started.RemoveAll(s => s.Plan == plan.Id && s.Move.Number == row.Number);
        var isFailure = MoveOutcome.IsFailure(outcome) && outcome != MoveOutcome.NotBegun;
        var action = outcome == MoveOutcome.Done || isFailure ? "move-ended" : outcome == MoveOutcome.RolledBack ? "move-rolled-back" : "move-spared";
        var what = plan.Plan.TransferOf(row.Number) is { } t ? $"leadership of {t.Shard}" : plan.Plan.ReplacementOf(row.Number) is { } r ? $"replica of {r.Shard}" : $"migration {row.MigrationId}";
        var why = WhyCancelled(plan, row) is { } words ? $" ({words})" : "";
        var entry = new AuditEntry(By, action, $"move {row.Number}", $"{what}: {outcome}{why}", plan.Id);

        // A refused plan ends all its moves at once, and none of them has failed.
        var hasFailed = isFailure
            && (plan.Plan.TransferOf(row.Number) is null ? row.MigrationId != 0 : row.StartedAt is not null);
        await plans.SaveMoveWithAsync(row, hasFailed ? [entry, entry with { Action = "move-failed" }] : [entry], cancellation);
    }

    private string? WhyCancelled(StoredPlan plan, PlanMoveRow row) =>
        row.Outcome == MoveOutcome.Cancelled && plan.MigrationsIn(fleet.State).TryGetValue(row.Number, out var last) ? ClusterMoves.WhyCancelled(last) : null;

    private async Task FinishAsync(StoredPlan plan, CancellationToken cancellation)
    {
        if (await plans.FindAsync(plan.Id, cancellation) is not { State: PlanState.Running } ended || ended.Moves.Any(m => m.Outcome is null))
        {
            return;
        }

        // The pin is stored first, so that a client that sees the ended plan also sees the pin.
        if (ended.Findings.IsPinPending)
        {
            await new MovePins(plans, settings).PinAsync(ended, clock.GetUtcNow(), cancellation);
            ended = (await plans.FindAsync(plan.Id, cancellation))!;
        }

        var bad = ended.Moves.Where(ended.HasFailed).ToList();
        var spared = ended.Moves.Where(m => m.Outcome != MoveOutcome.Done).Except(bad).ToList();
        var why = bad.Count > 0 && WhyCancelled(ended, bad[0]) is { } words ? $": {words}" : "";
        var tally = ended.Tally();
        var reason = bad.Count > 0 ? $"{tally}: move {bad[0].Number} {bad[0].Outcome}{why}"
            : ended.Findings.Wait is { Kind: PlanWaitKind.Approval } lapse && ended.FinalState() == PlanState.Halted ? $"{tally}: {lapse.Detail}"
            : spared.Count > 0 ? $"{tally}: move {spared[0].Number} {spared[0].Outcome}"
            : ended.Moves.Count > 1 && ended.Plan.Transfers.IsEmpty && ended.Plan.Replacements.IsEmpty ? $"all {ended.Moves.Count} moves done" : $"{Words.Actions(ended.Plan)} done";
        await plans.ChangeAsync(ended, ended.FinalState(), clock.GetUtcNow(), By, reason, null, cancellation);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not store the state of the rollout; retrying")]
    private static partial void Failed(ILogger logger, Exception exception);
}
