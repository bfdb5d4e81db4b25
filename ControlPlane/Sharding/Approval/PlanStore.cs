using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Plans and their lives. A change of state is refused where the plan has changed meanwhile. Each change is kept together with its row of the audit, in one
/// transaction: after a crash there is neither a change that nobody made nor an entry of something that did not happen. Times are model time.
/// </summary>
internal sealed class PlanStore(
    IDbContextFactory<ControlPlaneDb> dbs, ApprovalOptions options, AuditTrail audit, IFleet fleet,
    IAccessPatterns patterns)
{
    private const int MaxAttempts = 3;

    /// <summary>Model time for which the planner leaves a "Nothing to do" that a caller asked for.</summary>
    private static readonly TimeSpan RequestedFor = TimeSpan.FromMinutes(10);

    private readonly SemaphoreSlim findingsGate = new(1, 1);
    private readonly VersionedCache<List<StoredPlan>> listed = new(TimeProvider.System);
    private readonly VersionedCache<List<byte>> statesInUse = new(TimeProvider.System);
    private int changes;

    /// <summary>Raised after anything was changed. Handlers must not block.</summary>
    public event Action? Changed;

    /// <summary>Grows with every write, including one whose outcome is unknown.</summary>
    public int Version => Volatile.Read(ref changes);

    /// <summary>Keeps a new plan as Proposed; other proposed plans expire where the newer one takes their place. Those for load and those of members leave each other alone, and so do those of members that touch no segment and no replica in common.</summary>
    public async Task ProposeAsync(Plan plan, PlanFindings findings, Actor by, CancellationToken cancellation, string reason = "")
    {
        var entries = new List<AuditEntry>();
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var older = await db.Plans.Where(p => p.State == (byte)PlanState.Proposed && p.Hash != plan.Hash).ToListAsync(cancellation);
        foreach (var row in older.Where(p => TakesPlaceOf(plan, findings, p)))
        {
            entries.Add(Change(db, row, PlanState.Expired, plan.MadeAt, PlanJob.By, $"plan {plan.Hash[..4]} replaced it"));
            if (PlanRecord.Contents(row) is { Damage: null, Findings: var replaced })
            {
                row.Findings = JsonSerializer.Serialize(replaced with { ReplacedBy = plan.Hash }, PlanRecord.Json);
            }
        }

        if (plan.Kind is Planner.Predictive or Planner.Reactive)
        {
            await RemoveNothingToDoAsync(db, plan.MadeAt, by.Name, cancellation);
        }

        if (!await db.Plans.AnyAsync(p => p.Hash == plan.Hash, cancellation))
        {
            var comment = reason.Length > 0 ? reason : null;
            var state = fleet.State;
            var stored = findings.In(state, plan) with { Separated = SeparatedPairs.Of(plan, state, patterns.Links()) };
            var row = NewRow(plan.Hash, PlanState.Proposed, plan, stored, by.Name, comment ?? plan.Reason);
            row.RequestedBy = by.Name == PlanJob.By ? null : by.Person;
            db.Plans.Add(row);
            var basis = findings.ForecastAt is { } made ? $"forecast of {made:u}" : comment;
            var detail = basis is null ? plan.Reason : $"{plan.Reason} ({basis})";
            entries.Add(new AuditEntry(by.Name, "plan-proposed", plan.Hash, detail, plan.Hash));
        }

        await SaveAsync(db, entries, cancellation);
    }

    /// <summary>Keeps a plan of steering as Approved, beside whatever waits. Of those that have ended only the newest stay (<see cref="ApprovalOptions.KeptSteering"/>).</summary>
    public async Task SteerAsync(Plan plan, PlanFindings findings, CancellationToken cancellation)
    {
        var old = (await ListAsync(cancellation)).Where(p => p.Plan.Kind == SteeringPlanner.Kind && !PlanStates.Going.Contains(p.State)).Skip(options.KeptSteering).Select(p => p.Id).ToList();
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        db.Plans.RemoveRange(await db.Plans.Where(p => old.Contains(p.Hash)).ToListAsync(cancellation));
        db.Plans.Add(NewRow(plan.Hash, PlanState.Approved, plan, findings, SteeringDesk.By, plan.Reason));
        await SaveAsync(db, [new AuditEntry(SteeringDesk.By, "steering-approved", plan.Hash, plan.Reason, plan.Hash)], cancellation);
    }

    /// <summary>Stores a plan that another plan's approval covers.</summary>
    public async Task AddApprovedAsync(Plan plan, PlanFindings findings, string by, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        db.Plans.Add(NewRow(plan.Hash, PlanState.Approved, plan, findings.In(fleet.State, plan), by, plan.Reason));
        await SaveAsync(db, [new AuditEntry(by, "resize-step", plan.Hash, plan.Reason, plan.Hash)], cancellation);
    }

    /// <summary>Adds a step to a plan's history and to the audit log.</summary>
    public async Task NoteAsync(
        string id, DateTimeOffset at, string by, string step, CancellationToken cancellation, string action = "resize-step")
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var state = await db.Plans.Where(p => p.Hash == id).Select(p => p.State).FirstAsync(cancellation);
        db.PlanLog.Add(new PlanLogRow { PlanHash = id, At = at, State = state, By = by, Reason = step });
        await SaveAsync(db, [new AuditEntry(by, action, id, step, id)], cancellation);
    }

    /// <summary>Keeps that there was nothing to do, and why, in place of the last such entry. Proposed plans expire: what they were for is gone. Not so where only some segments were looked at, nor plans for a forecast while there is none.</summary>
    public async Task<string> NothingToDoAsync(DateTimeOffset at, ulong epoch, string reason, PlanFindings findings, string by, CancellationToken cancellation)
    {
        var entries = new List<AuditEntry>();
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var older = await db.Plans.Where(p => p.State == (byte)PlanState.Proposed).ToListAsync(cancellation);
        var plan = new Plan("none", at, epoch, reason, [], new PlanPreconditions([], [], 0, []));
        foreach (var row in older.Where(p => findings.Only is null && TakesPlaceOf(plan, findings, p)))
        {
            entries.Add(Change(db, row, PlanState.Expired, at, PlanJob.By, $"no longer needed: {reason}"));
        }

        await RemoveNothingToDoAsync(db, at, by, cancellation);
        db.Plans.Add(NewRow(plan.Hash, PlanState.NothingToDo, plan, findings, by, reason));
        await SaveAsync(db, entries, cancellation);
        return plan.Hash;
    }

    /// <summary>The newest plans first.</summary>
    public async Task<IReadOnlyList<StoredPlan>> ListAsync(CancellationToken cancellation) => await listed.GetAsync(
        Version, stop => QueryAsync(all => all.OrderByDescending(p => p.MadeAt).ThenBy(p => p.Hash).Take(options.MaxListed), stop),
        cancellation);

    /// <summary>Whether a plan is in one of some states. Mostly none is open, and each control step asks several times.</summary>
    public async ValueTask<bool> HasAnyAsync(IReadOnlyList<PlanState> states, CancellationToken cancellation) =>
        (await statesInUse.GetAsync(Version, ReadStatesAsync, cancellation)).Exists(state => states.Contains((PlanState)state));

    /// <summary>Plans in one of some states, oldest first.</summary>
    public async Task<IReadOnlyList<StoredPlan>> InAsync(IReadOnlyList<PlanState> states, CancellationToken cancellation)
    {
        if (!await HasAnyAsync(states, cancellation))
        {
            return [];
        }

        var wanted = states.Select(s => (byte)s).ToArray();
        return await QueryAsync(all => all.Where(p => wanted.Contains(p.State)).OrderBy(p => p.MadeAt), cancellation);
    }

    /// <summary>Runs one of the <see cref="PlanQueries"/>.</summary>
    public async Task<List<StoredPlan>> QueryAsync(Func<IQueryable<PlanRow>, IQueryable<PlanRow>> query, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var rows = await query(db.Plans.AsNoTracking().AsSplitQuery().Include(p => p.Log).Include(p => p.Moves)).ToListAsync(cancellation);
        var known = listed.Last;
        return rows.ConvertAll(row => PlanRecord.Read(row, known?.Find(plan => plan.Id == row.Hash)));
    }

    /// <summary>By hash, or by an unambiguous beginning of at least four digits; null where there is none.</summary>
    public async Task<StoredPlan?> FindAsync(string id, CancellationToken cancellation)
    {
        if (id.Length < 4 || !id.All(char.IsAsciiHexDigit))
        {
            return null;
        }

        id = id.ToLowerInvariant();
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var found = await db.Plans.AsNoTracking().AsSplitQuery().Include(p => p.Log).Include(p => p.Moves)
            .Where(p => p.Hash.StartsWith(id)).OrderBy(p => p.Hash).Take(2).ToListAsync(cancellation);
        return found.Count == 1 ? PlanRecord.Read(found[0]) : null;
    }

    /// <summary>Changes the state; false when the plan is no longer as <paramref name="seen"/>, or the state may not follow.</summary>
    /// <param name="terms">Of an approval. They are stored in the same transaction.</param>
    public async Task<bool> ChangeAsync(
        StoredPlan seen, PlanState to, DateTimeOffset at, string by, string reason, DateTimeOffset? startAt, CancellationToken cancellation,
        ApprovalTerms? terms = null)
    {
        await findingsGate.WaitAsync(cancellation);
        try
        {
            await using var db = await dbs.CreateDbContextAsync(cancellation);
            var row = await db.Plans.FirstOrDefaultAsync(p => p.Hash == seen.Id, cancellation);
            if (row is null || row.Version != seen.Version || !PlanStates.MayFollow((PlanState)row.State, to))
            {
                return false;
            }

            // Off the schedule the start that was found for it counts again.
            row.StartAt = to == PlanState.Proposed ? PlanRecord.Contents(row).Findings.SuggestedStart : startAt ?? row.StartAt;
            if (terms is not null && PlanRecord.Contents(row) is { Damage: null, Findings: var findings })
            {
                row.Findings = JsonSerializer.Serialize(findings with { Terms = terms, Wait = null }, PlanRecord.Json);
            }

            row.Held = null;
            await SaveAsync(db, [Change(db, row, to, at, by, reason)], cancellation);
            return true;
        }
        catch (DbUpdateConcurrencyException)
        {
            return false;
        }
        finally
        {
            findingsGate.Release();
        }
    }

    /// <summary>Marks a plan as done from any state, because its slots were moved outside ShardConsole. False if it has changed meanwhile.</summary>
    public async Task<bool> CarriedOutAsync(StoredPlan seen, DateTimeOffset at, string by, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        if (await db.Plans.FirstOrDefaultAsync(p => p.Hash == seen.Id && p.Version == seen.Version, cancellation) is not { } row)
        {
            return false;
        }

        row.Held = null;
        await SaveAsync(db, [Change(db, row, PlanState.Done, at, by, "all slots were moved outside ShardConsole")], cancellation);
        return true;
    }

    /// <summary>Keeps what became of a move, with its row of the audit where there is one.</summary>
    public Task SaveMoveAsync(PlanMoveRow move, AuditEntry? entry, CancellationToken cancellation) =>
        SaveMoveWithAsync(move, entry is null ? [] : [entry], cancellation);

    public async Task SaveMoveWithAsync(PlanMoveRow move, AuditEntry[] entries, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        db.PlanMoves.Update(move);
        await SaveAsync(db, entries, cancellation);
    }

    /// <summary>Records that a committed move was rolled back. A plan that has ended also gets its new tally in the log.</summary>
    public async Task RollBackAsync(string id, int number, DateTimeOffset at, AuditEntry entry, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var row = await db.Plans.Include(p => p.Moves).FirstAsync(p => p.Hash == id, cancellation);
        var stored = row.Moves.Single(m => m.Number == number);
        (stored.Outcome, stored.Phase, stored.EndedAt) = (MoveOutcome.RolledBack, (byte)MigrationPhase.RolledBack, at);
        if (((PlanState)row.State).IsEnded())
        {
            var tally = PlanRecord.Read(row).Tally();
            _ = Change(db, row, (PlanState)row.State, at, entry.By, $"{tally}: move {number} was rolled back");
        }

        await SaveAsync(db, [entry], cancellation);
    }

    /// <summary>Changes a plan's findings, which its hash does not cover. Changes of different parts do not overwrite each other.</summary>
    public async Task UpdateFindingsAsync(string id, Func<PlanFindings, PlanFindings> change, AuditEntry? entry, CancellationToken cancellation)
    {
        await findingsGate.WaitAsync(cancellation);
        try
        {
            await using var db = await dbs.CreateDbContextAsync(cancellation);
            for (var attempt = 1; await db.Plans.FirstOrDefaultAsync(p => p.Hash == id, cancellation) is { } row && PlanRecord.Contents(row) is { Damage: null } contents; attempt++)
            {
                row.Findings = JsonSerializer.Serialize(change(contents.Findings), PlanRecord.Json);
                try
                {
                    await SaveAsync(db, entry is null ? [] : [entry], cancellation);
                    break;
                }
                catch (DbUpdateConcurrencyException) when (attempt < MaxAttempts)
                {
                    // The plan changed its state meanwhile.
                    db.ChangeTracker.Clear();
                }
            }
        }
        finally
        {
            findingsGate.Release();
        }
    }

    /// <summary>Stores what a plan waits for, if that has changed. Unlike a hold, it is not part of the plan's history.</summary>
    public Task SetWaitAsync(StoredPlan plan, PlanWait? wait, CancellationToken cancellation) => plan.Findings.Wait == wait
        ? Task.CompletedTask
        : UpdateFindingsAsync(plan.Id, findings => findings with { Wait = wait }, null, cancellation);

    /// <summary>Keeps why the rollout waits (null: it goes on), with a row in the plan's life; nothing where it is so already.</summary>
    public async Task HoldAsync(StoredPlan plan, string? held, DateTimeOffset at, string by, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var row = await db.Plans.FirstOrDefaultAsync(p => p.Hash == plan.Id, cancellation);
        if (row is null || row.Held == held || row.State != (byte)plan.State)
        {
            return;
        }

        row.Held = held;
        var entry = Change(db, row, (PlanState)row.State, at, by, held is null ? "resumed" : $"on hold: {held}");
        await SaveAsync(db, [entry with { Action = held is null ? "rollout-resumed" : "rollout-held" }], cancellation);
    }

    /// <summary>Keeps what is measured now for the plan for load that ended last, if it ended within <see cref="PlanAftermath.Length"/>. No change of the plan itself.</summary>
    public async Task ObserveAsync(ScoreBoard board, DateTimeOffset now, CancellationToken cancellation)
    {
        var newest = (await ListAsync(cancellation))
            .Where(p => p.State == PlanState.Done && p.Plan.Kind is not (PlanKinds.Membership or PlanKinds.Resize or SteeringPlanner.Kind)).MaxBy(EndOf);
        var seen = newest is null ? null : newest.Aftermath ?? PlanAftermath.Begin(EndOf(newest));
        if (seen?.IsOpen(now) != true)
        {
            return;
        }

        var (id, grown) = (newest!.Id, JsonSerializer.Serialize(seen.Add(board, now), PlanRecord.Json));
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await PublishAsync(db.Plans.Where(p => p.Hash == id).ExecuteUpdateAsync(set => set.SetProperty(p => p.Aftermath, grown), cancellation));
    }

    /// <summary>Keeps who asks for a second person's approval; false when the plan is no longer as <paramref name="seen"/>.</summary>
    public async Task<bool> RequestAsync(StoredPlan seen, Actor by, string reason, DateTimeOffset at, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var row = await db.Plans.FirstOrDefaultAsync(p => p.Hash == seen.Id, cancellation);
        if (row is null || row.Version != seen.Version || row.RequestedBy is not null)
        {
            return false;
        }

        row.RequestedBy = by.Person;
        var entry = Change(db, row, (PlanState)row.State, at, by.Name, $"requested approval by a second person{(reason.Length > 0 ? $": {reason}" : "")}");
        try
        {
            await SaveAsync(db, [entry with { Action = "approval-requested" }], cancellation);
        }
        catch (DbUpdateConcurrencyException)
        {
            return false;
        }

        return true;
    }

    private static DateTimeOffset EndOf(StoredPlan plan) => plan.Log.First(l => l.State == PlanState.Done).At;

    private async Task<List<byte>> ReadStatesAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await db.Plans.Select(p => p.State).Distinct().ToListAsync(cancellation);
    }

    private Task SaveAsync(ControlPlaneDb db, IReadOnlyList<AuditEntry> entries, CancellationToken cancellation) =>
        PublishAsync(audit.SaveWithAsync(db, entries, cancellation));

    private async Task PublishAsync(Task write)
    {
        try
        {
            await write;
        }
        finally
        {
            // A write that threw may still have been committed.
            Interlocked.Increment(ref changes);
        }

        Changed?.Invoke();
    }

    private static bool TakesPlaceOf(Plan newer, PlanFindings findings, PlanRow row)
    {
        var (older, found, _) = PlanRecord.Contents(row);
        return PlanSuccession.Replaces(
            newer, older,
            findings.WithoutForecast && findings.MadeFrom != row.Hash && PlanSuccession.LooksAhead(older, found.CrossesAt, found.PlannedUntil, newer.MadeAt));
    }

    // "Nothing to do" is a state, so each result replaces the last. The planner spares one that a caller asked for and may still read.
    private static async Task RemoveNothingToDoAsync(ControlPlaneDb db, DateTimeOffset at, string by, CancellationToken cancellation)
    {
        var rows = await db.Plans.Include(p => p.Log).Where(p => p.State == (byte)PlanState.NothingToDo).ToListAsync(cancellation);
        db.Plans.RemoveRange(rows.Where(row => by != PlanJob.By || row.Log.TrueForAll(l => l.By == by) || at - row.MadeAt > RequestedFor));
    }

    private static PlanRow NewRow(string hash, PlanState state, Plan plan, PlanFindings findings, string by, string reason) => new()
    {
        Hash = hash,
        State = (byte)state,
        Version = 1,
        MadeAt = plan.MadeAt,
        Body = JsonSerializer.Serialize(plan, PlanRecord.Json),
        Findings = JsonSerializer.Serialize(findings, PlanRecord.Json),
        StartAt = findings.SuggestedStart,
        UsefulUntil = findings.CrossesAt,
        Log = [new PlanLogRow { At = plan.MadeAt, State = (byte)state, By = by, Reason = reason }],
        Moves = [.. plan.Moves.Select(m => m.Number).Concat(plan.Transfers.Select(t => t.Number)).Concat(plan.Replacements.Select(r => r.Number)).Select(n => new PlanMoveRow { Number = n })],
    };

    private static AuditEntry Change(ControlPlaneDb db, PlanRow row, PlanState to, DateTimeOffset at, string by, string reason)
    {
        row.State = (byte)to;
        row.Version++;
        db.PlanLog.Add(new PlanLogRow { PlanHash = row.Hash, At = at, State = (byte)to, By = by, Reason = reason });
        return new AuditEntry(by, to == PlanState.Proposed ? "plan-unscheduled" : $"plan-{to.ToString().ToLowerInvariant()}", row.Hash, reason, row.Hash);
    }
}
