using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Incidents;

/// <summary>Drives the <see cref="IncidentTracker"/> once a second, and stores what changes.</summary>
internal sealed partial class IncidentMonitor(
    IFleet fleet, HealthMonitor health, ConditionReader conditions, IncidentStore store, ISilences silences, ModelClock clock,
    TimeProvider realTime, ILogger<IncidentMonitor> log) : BackgroundService, IOpenIncidents
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1), MarksPeriod = TimeSpan.FromMinutes(1);

    /// <summary>A longer pause of this process says nothing about how long a condition has held.</summary>
    private static readonly TimeSpan LongestStep = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim one = new(1, 1);
    private IncidentTracker? tracker;
    private Dictionary<int, PrimaryMark> marks = [];
    private Dictionary<long, Incident> saved = [];
    private long? observedAt;
    private DateTimeOffset marksSavedAt;
    private bool isFailing;
    private volatile IReadOnlyList<Incident>? open;
    private volatile IReadOnlyList<Incident>? stored;
    private volatile IReadOnlyList<NeedsYou> items = [];
    private volatile IReadOnlyList<LastingCondition> lasting = [];
    private volatile Dictionary<string, TimeSpan> durations = [];

    /// <summary>Raised when <see cref="ActionItems"/> has changed. Handlers must not block.</summary>
    public event Action? Changed;

    /// <inheritdoc/>
    public IReadOnlyList<Incident>? Open => open;

    public IReadOnlyList<LastingCondition> Lasting => lasting;

    /// <summary>The open incidents to announce: the stored ones, so that a restart repeats no message, or all on a full disk.</summary>
    public IReadOnlyList<Incident>? Stored => stored;

    /// <inheritdoc cref="IncidentTracker.ActionItems"/>
    public IReadOnlyList<NeedsYou> ActionItems => items;

    /// <summary>The real time for which a condition has held without a break; null if it does not hold.</summary>
    public TimeSpan? HeldFor(ConditionRule rule, string subject) =>
        durations.TryGetValue(rule.On(subject, "", "").Key, out var held) ? held : null;

    public async Task ObserveAsync(CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            tracker ??= await LoadAsync(cancellation);
            if (health.Settled is not null)
            {
                await StepAsync(tracker, cancellation);
            }
        }
        finally
        {
            one.Release();
        }
    }

    /// <inheritdoc/>
    public async Task<Outcome> AcknowledgeAsync(long id, string by, string reason, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            tracker ??= await LoadAsync(cancellation);
            var incident = tracker.Open.FirstOrDefault(incident => incident.Id == id) ?? await store.FindAsync(id, cancellation);
            if (incident is not { NeedsAcknowledgement: true })
            {
                return Refuse(id, incident);
            }

            var now = clock.GetUtcNow();
            incident = incident with
            {
                AcknowledgedBy = by,
                ResolvedAt = now,
                Conditions = [.. incident.Conditions.Select(condition => condition with { EndedAt = now })],
            };
            await store.SaveAsync([incident], marks, new AuditEntry(by, "incident-acknowledged", $"incident {id}", reason), cancellation);
            tracker.Replace(incident);
            items = [.. items.Where(item => item.Incident != id)];
            Changed?.Invoke();
            return new Outcome(null, $"Incident {id} is acknowledged.", $"{id}");
        }
        finally
        {
            one.Release();
        }
    }

    public override void Dispose()
    {
        base.Dispose();
        one.Dispose();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private static Outcome Refuse(long id, Incident? incident) => incident switch
    {
        null => new Outcome("not-found", $"There is no incident {id}. GET /api/v1/incidents lists them."),
        { ResolvedAt: not null } => new Outcome("conflict", $"Incident {id} is already resolved."),
        _ => new Outcome("conflict", $"Incident {id} lost no data, and ends when its cause does. To mute it, add a silence."),
    };

    private static ILookup<string, ShardId> ShardsOf(FleetState state) => state.Map.Shards
        .SelectMany(shard => shard.Replicas, (shard, node) => (Shard: shard.Id, Node: node))
        .Join(state.Nodes, copy => copy.Node, node => node.Id, (copy, node) => (node.Member.Name, copy.Shard))
        .ToLookup(copy => copy.Name, copy => copy.Shard);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Period, realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            await ObserveAsync(stopping);
        }
    }

    private async Task<IncidentTracker> LoadAsync(CancellationToken cancellation)
    {
        await store.MaybeEraseKeyNamesAsync(cancellation);
        var recent = await store.ListAsync(clock.Ago(IncidentTracker.Recent), DateTimeOffset.MaxValue, cancellation);
        var loaded = new IncidentTracker(recent, await store.LastIdAsync(cancellation), clock.GetUtcNow());
        marks = await store.MarksAsync(cancellation);
        saved = recent.ToDictionary(incident => incident.Id);
        loaded.Open.SelectMany(incident => incident.Active).ToList().ForEach(conditions.Resume);
        stored = open = [.. loaded.Open];
        return loaded;
    }

    private async Task StepAsync(IncidentTracker incidents, CancellationToken cancellation)
    {
        var (holding, muted) = (await conditions.ReadAsync(cancellation), await silences.ListAsync(cancellation));
        (var losses, marks) = DataLoss.Find(marks, fleet.State, muted);
        var elapsed = observedAt is { } last ? realTime.GetElapsedTime(last) : TimeSpan.Zero;
        observedAt = realTime.GetTimestamp();
        var seen = new Observation(clock.GetUtcNow(), elapsed < LongestStep ? elapsed : LongestStep, [.. losses, .. holding])
        {
            ClockFactor = clock.CurrentFactor,
            Silences = muted,
            Shards = holding.Count == 0 ? null : ShardsOf(fleet.State),
            IsUnknown = conditions.IsUnknown,
        };
        incidents.Observe(seen);
        open = [.. incidents.Open];
        lasting = incidents.Lasting(seen);
        durations = incidents.Durations(seen);
        await SaveAsync(incidents, cancellation);

        var before = items;
        items = incidents.ActionItems(seen);
        if (!items.SequenceEqual(before))
        {
            Changed?.Invoke();
        }
    }

    private async Task SaveAsync(IncidentTracker incidents, CancellationToken cancellation)
    {
        var changed = incidents.Incidents.Where(incident => !ReferenceEquals(incident, saved.GetValueOrDefault(incident.Id))).ToList();
        if (changed.Count == 0 && (marks.Count == 0 || realTime.GetUtcNow() - marksSavedAt < MarksPeriod))
        {
            return;
        }

        try
        {
            await store.SaveAsync(changed, marks, null, cancellation);
        }
        catch (Exception e) when (e is DbException or DbUpdateException)
        {
            if (!isFailing)
            {
                NotWritten(log, e.GetBaseException().Message);
            }

            isFailing = true;
            stored = StorageFault.Is(e) ? open : stored;
            return;
        }

        foreach (var incident in changed.Where(incident => incident.State != saved.GetValueOrDefault(incident.Id)?.State))
        {
            StateChanged(log, incident.Id, incident.State, incident.Title);
        }

        (saved, marksSavedAt, isFailing) = (incidents.Incidents.ToDictionary(incident => incident.Id), realTime.GetUtcNow(), false);
        stored = open;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Incident {Id} ({State}): {Title}")]
    private static partial void StateChanged(ILogger logger, long id, IncidentState state, string title);

    [LoggerMessage(Level = LogLevel.Error, Message = "Writing incidents failed ({Reason}); retrying")]
    private static partial void NotWritten(ILogger logger, string reason);
}
