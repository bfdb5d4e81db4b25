using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;

namespace ShardConsole.ControlPlane.Api.Webhooks;

/// <summary>
/// What webhooks wait to tell, as rows. What was found and how far was looked are kept in one transaction: after a crash no event is missing and none is found twice.
/// A delivery may be sent twice (its attempt was taken, the program died before it was noted); its number tells.
/// While the disk is full, all of that is in a <see cref="WebhookBacklog"/>, which a crash loses.
/// </summary>
internal sealed class WebhookStore(IDbContextFactory<ControlPlaneDb> dbs, WebhookOptions options)
{
    public const string Waiting = "waiting";
    public const string Delivered = "delivered";
    public const string Failed = "failed";

    private const int MaxCauses = 50;
    private const string MemoryName = "webhooks";
    private const int AuditBatch = 500;
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly WebhookBacklog backlog = new(options);

    /// <summary>Looks at the audit and at how the cluster stands, and queues what came to be for the webhooks that want it. Answers how many deliveries it queued.</summary>
    /// <param name="incidents">The open ones; null while they are unknown.</param>
    public async Task<int> GatherAsync(
        WebhookSight? sight, ClusterHealth? health, IReadOnlyList<Incident>? incidents, DateTimeOffset now, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var kept = await db.Settings.FirstOrDefaultAsync(s => s.Name == MemoryName, cancellation);
        var memory = backlog.Memory ?? (kept is null ? WebhookMemory.Fresh : JsonSerializer.Deserialize<WebhookMemory>(kept.Value, Json)!);
        if (memory.Audit < 0)
        {
            // What happened before there were webhooks is not told.
            memory = memory with { Audit = await db.Audit.AnyAsync(cancellation) ? await db.Audit.MaxAsync(a => a.Id, cancellation) : 0 };
        }

        // Earlier versions had one key for all overloads.
        memory = memory with { Open = memory.Open.ToDictionary(e => OpenEvents.KeyOf(e.Value.Event) ?? e.Key, e => e.Value) };
        var seen = memory.Audit;
        var rows = await db.Audit.AsNoTracking().Where(a => a.Id > seen).OrderBy(a => a.Id).Take(AuditBatch).ToListAsync(cancellation);
        var (events, read) = await EventsOfAsync(db, rows, sight?.HasPolicies == true, now, cancellation);
        events.AddRange(IncidentEvents.New(incidents ?? [], memory.Open, now));
        if (health is not null && (health.Status != memory.Status || health.Causes.Take(MaxCauses).Except(memory.Causes).Any()))
        {
            events.Add(StatusEvents.Of(health, now));
            memory = memory with
            {
                Status = health.Status,
                Causes = health.Status == ClusterStatus.Ok ? [] : [.. health.Causes.Union(memory.Causes).Take(MaxCauses)],
            };
        }

        var conditions = sight is null ? null : new ConditionEvents(sight, options, now);
        events.AddRange(conditions?.New(memory.Open) ?? []);
        var waiting = events.Concat(memory.Open.Values.Select(i => i.Event)).Any(e => e.Kind == WebhookKinds.PlanProposed)
            ? await db.Plans.Where(p => p.State == (byte)PlanState.Proposed).Select(p => p.Hash).ToListAsync(cancellation) : [];
        bool? Holds(WebhookEvent e) => e.Kind switch
        {
            WebhookKinds.Incident => incidents?.Any(e.Incident!.HoldsIn),
            WebhookKinds.PlanProposed => waiting.Contains(e.Plan),
            WebhookKinds.ClusterStatus => memory.Status != ClusterStatus.Ok,
            _ => conditions?.Holds(e),
        };
        (events, var open) = OpenEvents.Track(events, memory.Open, Holds, now);
        var webhooks = await db.Webhooks.AsNoTracking().Where(w => w.Enabled).OrderBy(w => w.Id).ToListAsync(cancellation);
        var unsaved = backlog.Snapshot();
        var deliveries = new List<WebhookDeliveryRow>();
        foreach (var webhook in webhooks)
        {
            var known = memory.Subscriptions is { } earlier ? earlier.GetValueOrDefault(webhook.Id, "") : webhook.Events;
            var due = OpenEvents.For(known.Split(' '), events, open);
            deliveries.AddRange(await DeliveriesAsync(db, webhook, due, unsaved, now, cancellation));
        }

        memory = memory with
        {
            Subscriptions = webhooks.ToDictionary(webhook => webhook.Id, webhook => webhook.Events),
            Audit = read > 0 ? rows[read - 1].Id : memory.Audit,
            Open = open,
        };
        var text = JsonSerializer.Serialize(memory, Json);
        if (events.Count == 0 && kept?.Value == text && unsaved.Count == 0 && backlog.Memory is null)
        {
            return 0;
        }

        if (kept is null)
        {
            db.Settings.Add(new SettingRow { Name = MemoryName, Value = text });
        }
        else
        {
            kept.Value = text;
        }

        try
        {
            // New deliveries have to sort behind those of the backlog.
            backlog.AssignIds(unsaved.Count > 0 ? deliveries : [], now);
            await TrackAsync(db, unsaved, cancellation);
            db.WebhookDeliveries.AddRange(deliveries);
            await db.SaveChangesAsync(cancellation);
            backlog.Saved(unsaved);
        }
        catch (Exception e) when (StorageFault.Is(e))
        {
            backlog.Add(memory, deliveries, now);
        }

        return deliveries.Count(delivery => delivery.State == Waiting);
    }

    /// <summary>Webhooks that are on and have a delivery to send, each with its oldest one: a webhook hears in order.</summary>
    /// <param name="only">Asks for this webhook alone; null: for all.</param>
    public async Task<IReadOnlyList<(WebhookRow Webhook, WebhookDeliveryRow Delivery)>> HeadsAsync(DateTimeOffset now, CancellationToken cancellation, long? only = null)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var unsaved = backlog.Snapshot();
        var heads = new List<(WebhookRow, WebhookDeliveryRow)>();
        foreach (var webhook in await db.Webhooks.AsNoTracking().Where(w => w.Enabled && (only == null || w.Id == only)).OrderBy(w => w.Id).ToListAsync(cancellation))
        {
            var (stored, inMemory) = WaitingOf(db, webhook.Id, unsaved);
            var first = await stored.OrderBy(d => d.Id).Take(1).ToListAsync(cancellation);
            var head = first.Concat(inMemory).MinBy(d => d.Id)?.Copy();
            if (head is not null && (head.NextAt <= now || (Backoff.MayHurry(head.Status, now - head.TriedAt)
                && (inMemory.Exists(d => d.Kind == WebhookKinds.Incident)
                    || await stored.AnyAsync(d => d.Kind == WebhookKinds.Incident, cancellation)))))
            {
                heads.Add((webhook, head));
            }
        }

        return heads;
    }

    /// <summary>Keeps what became of an attempt, and forgets the oldest ended deliveries beyond the limit. What was removed meanwhile stays removed.</summary>
    public async Task SaveAsync(WebhookDeliveryRow delivery, CancellationToken cancellation)
    {
        if (backlog.TryUpdate(delivery))
        {
            return;
        }

        try
        {
            await WriteAttemptAsync(delivery, cancellation);
        }
        catch (Exception e) when (StorageFault.Is(e))
        {
            backlog.AddAttempt(delivery);
        }
    }

    /// <summary>Adds one delivery that is already being sent: a test.</summary>
    public async Task<WebhookDeliveryRow> AddAsync(long webhook, WebhookEvent e, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);

        // Not waiting: it goes beside the queue, so that a receiver can be tested while it is behind.
        var row = new WebhookDeliveryRow { WebhookId = webhook, Kind = e.Kind, Event = JsonSerializer.Serialize(e, Json), State = Failed, CreatedAt = e.At };
        db.WebhookDeliveries.Add(row);
        await db.SaveChangesAsync(cancellation);
        return row;
    }

    /// <summary>The event of a delivery.</summary>
    public static WebhookEvent EventOf(WebhookDeliveryRow row) => JsonSerializer.Deserialize<WebhookEvent>(row.Event, Json)!;

    /// <summary>A plan that a policy approves needs no approval. Reading stops at a plan for which that is not decided yet.</summary>
    private static async Task<(List<WebhookEvent> Events, int Read)> EventsOfAsync(
        ControlPlaneDb db, List<AuditRow> rows, bool hasPolicies, DateTimeOffset now, CancellationToken cancellation)
    {
        var events = new List<WebhookEvent>();
        foreach (var (read, row) in rows.Index())
        {
            if (EventFinder.Of(row) is not { } e)
            {
                continue;
            }

            if (e is { Kind: WebhookKinds.PlanProposed, By: PlanJob.By })
            {
                var decidedBy = await db.PlanLog.Where(step => step.PlanHash == e.Plan && step.State != (byte)PlanState.Proposed)
                    .OrderBy(step => step.Id).Select(step => step.By).FirstOrDefaultAsync(cancellation);
                if (decidedBy is null && hasPolicies && (now - row.At).Duration() < PlanConditions.PolicyTime)
                {
                    return (events, read);
                }

                if (decidedBy?.StartsWith(StoredPlan.PolicyPrefix, StringComparison.Ordinal) == true)
                {
                    continue;
                }
            }

            events.Add(e);
        }

        return (events, rows.Count);
    }

    /// <summary>A webhook's waiting deliveries: the stored ones that the backlog does not supersede, and those in the backlog.</summary>
    private static (IQueryable<WebhookDeliveryRow> Stored, List<WebhookDeliveryRow> InMemory) WaitingOf(
        ControlPlaneDb db, long webhook, List<UnsavedDelivery> unsaved)
    {
        var own = unsaved.Select(d => d.Row).Where(d => d.WebhookId == webhook).ToList();
        var ids = own.ConvertAll(d => d.Id);
        var stored = db.WebhookDeliveries.AsNoTracking().Where(d => d.WebhookId == webhook && d.State == Waiting);
        return (ids.Count == 0 ? stored : stored.Where(d => !ids.Contains(d.Id)), own.FindAll(d => d.State == Waiting));
    }

    /// <summary>Adds the backlog to the context's changes, except for the deliveries of webhooks that have been removed.</summary>
    private static async Task TrackAsync(ControlPlaneDb db, List<UnsavedDelivery> unsaved, CancellationToken cancellation)
    {
        if (unsaved.Count == 0)
        {
            return;
        }

        var ids = unsaved.ConvertAll(d => d.Row.Id);
        var stored = await db.WebhookDeliveries.Where(d => ids.Contains(d.Id)).Select(d => d.Id).ToHashSetAsync(cancellation);
        var webhooks = await db.Webhooks.Select(w => w.Id).ToHashSetAsync(cancellation);
        foreach (var (row, isNew) in unsaved)
        {
            if (stored.Contains(row.Id))
            {
                db.WebhookDeliveries.Update(row.Copy());
            }
            else if (isNew && webhooks.Contains(row.WebhookId))
            {
                db.WebhookDeliveries.Add(row.Copy());
            }
        }
    }

    private async Task WriteAttemptAsync(WebhookDeliveryRow delivery, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await db.WebhookDeliveries.Where(d => d.Id == delivery.Id).ExecuteUpdateAsync(
            d => d.SetProperty(x => x.State, delivery.State).SetProperty(x => x.Attempts, delivery.Attempts).SetProperty(x => x.Status, delivery.Status)
                .SetProperty(x => x.Error, delivery.Error).SetProperty(x => x.TriedAt, delivery.TriedAt).SetProperty(x => x.NextAt, delivery.NextAt),
            cancellation);
        var last = await db.WebhookDeliveries.Where(d => d.WebhookId == delivery.WebhookId && d.State != Waiting).OrderByDescending(d => d.Id).Select(d => d.Id).Skip(options.MaxKept).FirstOrDefaultAsync(cancellation);
        if (last > 0)
        {
            await db.WebhookDeliveries.Where(d => d.WebhookId == delivery.WebhookId && d.State != Waiting && d.Id <= last).ExecuteDeleteAsync(cancellation);
        }
    }

    private async Task<List<WebhookDeliveryRow>> DeliveriesAsync(
        ControlPlaneDb db, WebhookRow webhook, IEnumerable<WebhookEvent> events, List<UnsavedDelivery> unsaved, DateTimeOffset now,
        CancellationToken cancellation)
    {
        var wanted = events.Where(e => WebhookForms.Receives(webhook.Form, webhook.Events.Split(' '), e)).ToList();
        if (wanted.Count == 0)
        {
            return [];
        }

        var (stored, inMemory) = WaitingOf(db, webhook.Id, unsaved);
        var room = options.MaxWaiting - inMemory.Count - await stored.CountAsync(cancellation);
        var rows = new List<WebhookDeliveryRow>();
        foreach (var (position, e) in wanted.Index())
        {
            var fits = position < room;
            rows.Add(new WebhookDeliveryRow
            {
                WebhookId = webhook.Id, Kind = e.Phase == EventPhase.Resolved ? WebhookKinds.Resolved : e.Kind, Event = JsonSerializer.Serialize(e, Json), CreatedAt = now, State = fits ? Waiting : Failed, NextAt = fits ? now : null,
                Error = fits ? "" : $"Dropped: {options.MaxWaiting} deliveries were already queued, which is the limit (Webhooks:MaxWaiting).",
            });
        }

        return rows;
    }
}
