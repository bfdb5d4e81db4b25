using System.Globalization;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>The calendar of events and the proposals for it, kept in the database; each change is audited with the row that it changes. Safe for concurrent use.</summary>
internal sealed class EventDesk(IDbContextFactory<ControlPlaneDb> dbs, AuditTrail audit, DataFolder folder, TimeProvider time, IFleet? fleet = null) : IEventDesk
{
    /// <summary>Events that a calendar may hold.</summary>
    public const int MaxEvents = 1000;

    /// <summary>Proposals that are listed, the newest first.</summary>
    public const int MaxProposals = 200;

    internal const string Open = "open";

    /// <summary>Since when an event that the history holds has had its effect.</summary>
    private static readonly DateTimeOffset AllOfHistory = DateTimeOffset.UnixEpoch;

    private const int NextShown = 3;
    private const int PastKept = 5;
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);
    private static readonly TimeSpan LookAhead = TimeSpan.FromDays(93);

    /// <summary>The segments that a scope may name.</summary>
    public int SegmentCount => folder.SegmentCount > 0 ? folder.SegmentCount : Slot.Count;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<EventView>> ListAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var rows = await db.Events.AsNoTracking().OrderBy(e => e.Id).ToListAsync(cancellation);
        return [.. rows.Select(row => View(row, now))];
    }

    /// <summary>Changes whenever an event is added, edited or deleted, by whichever way.</summary>
    public int ReadVersion()
    {
        using var db = dbs.CreateDbContext();
        return db.Events.OrderBy(e => e.Id).Select(e => new { e.Id, e.ChangedAt }).AsEnumerable().Aggregate(0, HashCode.Combine);
    }

    /// <summary>All events as the forecast takes them.</summary>
    public async Task<IReadOnlyList<ScopedEvent>> EventsAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var rows = await db.Events.AsNoTracking().OrderBy(e => e.Id).ToListAsync(cancellation);
        return [.. rows.Select(row => EventCheck.Read(row, SegmentCount, fleet?.State.OwnLayout)).OfType<ScopedEvent>()];
    }

    /// <inheritdoc/>
    public async Task<Outcome> AddAsync(EventInput input, string by, CancellationToken cancellation)
    {
        if (EventCheck.Problem(input, SegmentCount) is { } problem)
        {
            return new Outcome("invalid", problem);
        }

        await using var db = await dbs.CreateDbContextAsync(cancellation);
        if (await db.Events.CountAsync(cancellation) >= MaxEvents)
        {
            return new Outcome("conflict", $"The calendar is full ({MaxEvents} events). Delete a past event first.");
        }

        var row = new EventRow();
        Set(row, input, by);
        return await SaveNewAsync(db, row, "event-added", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> AddAllAsync(IReadOnlyList<(long Line, EventInput Input)> events, string by, CancellationToken cancellation)
    {
        static object Identity(EventRow row) => (row.Name, row.Rule, row.LengthSeconds, row.Zone, row.Scope);

        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var present = await db.Events.AsNoTracking().ToListAsync(cancellation);
        var (known, lastId) = (present.Select(Identity).ToHashSet(), present.Max(row => (long?)row.Id) ?? 0);
        var added = new List<EventRow>();
        foreach (var (line, input) in events)
        {
            if (EventCheck.Problem(input, SegmentCount) is { } problem)
            {
                return new Outcome("invalid", $"line {Text(line)}: {problem}");
            }

            var row = new EventRow { Id = lastId + added.Count + 1 };
            Set(row, input, by);
            if (known.Add(Identity(row)))
            {
                added.Add(row);
            }
        }

        if (present.Count + added.Count > MaxEvents)
        {
            return new Outcome("conflict", $"The file has {added.Count} new events, but the calendar has room for {MaxEvents - present.Count}. Delete past events, or split the file.");
        }

        db.Events.AddRange(added);
        await audit.SaveWithAsync(db, [.. added.Select(row => new AuditEntry(by, "event-added", $"event {Text(row.Id)}", Words(row)))], cancellation);
        var skipped = events.Count > added.Count ? $"; {events.Count - added.Count} already in the calendar" : "";
        return new Outcome(null, $"Imported {Show.Of(added.Count, "event")}{skipped}.");
    }

    /// <inheritdoc/>
    public async Task<Outcome> ChangeAsync(long id, EventInput input, string by, CancellationToken cancellation)
    {
        if (EventCheck.Problem(input, SegmentCount) is { } problem)
        {
            return new Outcome("invalid", problem);
        }

        await using var db = await dbs.CreateDbContextAsync(cancellation);
        if (await db.Events.FirstOrDefaultAsync(e => e.Id == id, cancellation) is not { } row)
        {
            return NoEvent(id);
        }

        await audit.SaveWithAsync(db, [Stage(db, row, input, by)], cancellation);
        return new Outcome(null, $"Event \"{row.Name}\" was updated.", Text(id));
    }

    /// <inheritdoc/>
    public async Task<Outcome> RemoveAsync(long id, string by, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        if (await db.Events.FirstOrDefaultAsync(e => e.Id == id, cancellation) is not { } row)
        {
            return NoEvent(id);
        }

        await audit.SaveWithAsync(db, [Stage(db, row, null, by)], cancellation);
        return new Outcome(null, $"Event \"{row.Name}\" was deleted.", Text(id));
    }

    /// <summary>Adds, changes or removes an event in a context, and returns the audit entry to save with it.</summary>
    /// <param name="row">A row of the context, or a new one with its id.</param>
    /// <param name="input">A valid event; null removes the row.</param>
    public AuditEntry Stage(ControlPlaneDb db, EventRow row, EventInput? input, string by)
    {
        AuditEntry Entry(string action) => new(by, action, $"event {Text(row.Id)}", Words(row));

        if (input is null)
        {
            db.Events.Remove(row);
            return Entry("event-removed");
        }

        var (what, learnt) = ((row.Rule, row.LengthSeconds, row.Zone, row.Scope), (row.Factor, row.FactorInForce, row.Since, row.Past));
        Set(row, input, by);
        if (db.Entry(row).State == EntityState.Detached)
        {
            db.Events.Add(row);
            return Entry("event-added");
        }

        if (what == (row.Rule, row.LengthSeconds, row.Zone, row.Scope))
        {
            // Another name, or another factor announced: what its occurrences did is still true.
            (row.Since, row.Past) = (learnt.Since, learnt.Past);
            row.FactorInForce = row.Factor is null || row.Factor == learnt.Factor ? learnt.FactorInForce : row.Factor;
        }

        return Entry("event-changed");
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<EventProposalView>> ProposalsAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var rows = await db.EventProposals.AsNoTracking().OrderByDescending(p => p.Id).Take(MaxProposals).ToListAsync(cancellation);
        return [.. rows.Select(p => new EventProposalView(p.Id, p.Rule, p.LengthSeconds / 60.0, p.Scope, p.Factor, p.Seen, p.Due, p.State, p.FoundAt, p.Zone))];
    }

    /// <inheritdoc/>
    public async Task<Outcome> AcceptAsync(long id, string by, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var (proposal, refusal) = await OpenAsync(db, id, cancellation);
        if (proposal is null)
        {
            return refusal!;
        }

        proposal.State = "accepted";
        var row = new EventRow();
        Set(row, new EventInput($"Recurring spike, {proposal.Rule}", proposal.Rule, proposal.LengthSeconds / 60.0, proposal.Zone, proposal.Scope, null), by);
        (row.FactorInForce, row.Since) = (proposal.Factor, AllOfHistory);
        return await SaveNewAsync(db, row, "event-proposal-accepted", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> DismissAsync(long id, string by, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var (proposal, refusal) = await OpenAsync(db, id, cancellation);
        if (proposal is null)
        {
            return refusal!;
        }

        proposal.State = "dismissed";
        await audit.SaveWithAsync(db, [new AuditEntry(by, "event-proposal-dismissed", $"proposal {Text(id)}", $"{proposal.Rule}, {proposal.Scope}")], cancellation);
        return new Outcome(null, $"The proposal \"{proposal.Rule}\" was dismissed and will not be proposed again.", Text(id));
    }

    /// <summary>Keeps what an event multiplies the load by, as its occurrences say, and what they did.</summary>
    /// <param name="past">Occurrences that were measured, ascending; the last one was expected with the factor that was in force until now.</param>
    public async Task LearnAsync(long id, double factor, IReadOnlyList<(DateTimeOffset At, double Came)> past, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        if (await db.Events.FirstOrDefaultAsync(e => e.Id == id, cancellation) is not { } row)
        {
            return;
        }

        var known = Past(row).ToDictionary(o => o.At);
        foreach (var (at, came) in past)
        {
            known[at] = new EventOccurrence(at, known.TryGetValue(at, out var told) ? told.Expected : at == past[^1].At ? row.FactorInForce : null, came);
        }

        row.Past = JsonSerializer.Serialize(known.Values.OrderByDescending(o => o.At).Take(PastKept), Json);
        row.FactorInForce = factor;
        await db.SaveChangesAsync(cancellation);
    }

    /// <summary>Keeps what the history says of an event that is new in the calendar.</summary>
    /// <param name="since">Occurrences that were over by then have nothing to do with it; null: the history holds it.</param>
    public async Task PlaceAsync(long id, DateTimeOffset? since, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await db.Events.Where(e => e.Id == id && e.Since == null).ExecuteUpdateAsync(e => e.SetProperty(r => r.Since, since ?? AllOfHistory), cancellation);
    }

    /// <summary>Adds what was found; a rule that was proposed for some of the same segments and the same zone before, whatever became of it, is not proposed again.</summary>
    /// <param name="zone">The zone that the rules' times are meant in.</param>
    public async Task ProposeAsync(EventScope scope, string zone, IReadOnlyList<EventProposal> found, DateTimeOffset now, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        foreach (var proposal in found)
        {
            var rule = proposal.Rule.ToString();
            var earlier = await db.EventProposals.Where(p => p.Rule == rule && p.Zone == zone).Select(p => p.Scope).ToListAsync(cancellation);
            if (!earlier.Exists(text => EventScope.Parse(text, Slot.Count).Scope?.Overlaps(scope) == true))
            {
                db.EventProposals.Add(new EventProposalRow
                {
                    Rule = rule, Zone = zone, LengthSeconds = (long)proposal.Length.TotalSeconds, Scope = scope.Text, Factor = proposal.Factor, Seen = proposal.Seen, Due = proposal.Due, State = Open, FoundAt = now,
                });
            }
        }

        await db.SaveChangesAsync(cancellation);
    }

    private static async Task<(EventProposalRow? Row, Outcome? Refusal)> OpenAsync(ControlPlaneDb db, long id, CancellationToken cancellation)
    {
        var row = await db.EventProposals.FirstOrDefaultAsync(p => p.Id == id, cancellation);
        return row is null ? (null, new Outcome("not-found", $"There is no proposal {Text(id)}."))
            : row.State != Open ? (null, new Outcome("conflict", $"Proposal {Text(id)} is already {row.State}."))
            : (row, null);
    }

    private static IReadOnlyList<EventOccurrence> Past(EventRow row) => JsonSerializer.Deserialize<List<EventOccurrence>>(row.Past, Json) ?? [];

    private static Outcome NoEvent(long id) => new("not-found", $"There is no event {Text(id)}.");

    private static string Words(EventRow row) => string.Create(
        CultureInfo.InvariantCulture, $"{row.Name}: {row.Rule} ({row.Zone}), {row.LengthSeconds / 60.0:0.#} min, {row.Scope}, factor {(row.Factor is { } f ? f : "learnt")}");

    private static string Text(long id) => id.ToString(CultureInfo.InvariantCulture);

    private async Task<Outcome> SaveNewAsync(ControlPlaneDb db, EventRow row, string action, CancellationToken cancellation)
    {
        // The id is drawn here, so that the audit can name it within the same transaction.
        row.Id = (await db.Events.MaxAsync(e => (long?)e.Id, cancellation) ?? 0) + 1;
        db.Events.Add(row);
        await audit.SaveWithAsync(db, [new AuditEntry(row.By, action, $"event {Text(row.Id)}", Words(row))], cancellation);
        return new Outcome(null, $"Event \"{row.Name}\" was added.", Text(row.Id));
    }

    private void Set(EventRow row, EventInput input, string by)
    {
        input = EventCheck.AsStored(input);
        (row.Name, row.Rule, row.LengthSeconds, row.Zone, row.Scope) = (input.Name, input.Rule, (long)Math.Round(input.Minutes * 60), input.Zone, input.Scope);
        (row.Factor, row.FactorInForce, row.Since, row.Past, row.By, row.ChangedAt) = (input.Factor, input.Factor, null, "[]", by, time.GetUtcNow());
    }

    private EventView View(EventRow row, DateTimeOffset now)
    {
        var read = EventCheck.Read(row, SegmentCount, fleet?.State.OwnLayout);
        IReadOnlyList<DateTimeOffset> next = read is null ? [] : [.. read.Event.Rule.Beginnings(now, now + LookAhead, read.Event.Zone).Take(NextShown)];
        return new EventView(
            row.Id, row.Name, row.Rule, row.LengthSeconds / 60.0, row.Zone, row.Scope, row.Factor, row.FactorInForce, next, read?.Scope.Segments?.Count, row.By, row.ChangedAt) { IsNew = row.Since is null, Past = Past(row), Problem = TimeZones.Missing(row.Zone) };
    }
}
