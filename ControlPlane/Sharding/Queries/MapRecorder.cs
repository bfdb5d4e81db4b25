using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.History.Core;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>Records the shard map as the cluster shows it, so that failovers and other tools' moves count like our own.</summary>
internal sealed partial class MapRecorder(
    IFleet fleet, MapStore store, PlanStore plans, HistoryOptions options, ModelClock clock, TimeProvider realTime,
    FleetOptions polls, ILogger<MapRecorder> log) : BackgroundService, IMapHistory
{
    /// <summary>All versions are in memory. Beyond this number, the oldest tenth is dropped before its retention ends.</summary>
    private const int MaxVersions = 200_000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The real time between two writes while the map does not change. A crash adds up to this much to its gap.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(10);

    private volatile MapTimeline? recorded;
    private MapTimeline? saved;
    private FleetState? observed;
    private bool isLoaded;

    /// <inheritdoc/>
    public MapTimeline Timeline => recorded ?? MapTimeline.Assuming(MapObservation.SnapshotOf(fleet.State, null));

    /// <summary>The real time without an observation from which the map counts as unknown.</summary>
    private TimeSpan Grace => TimeSpan.FromSeconds(Math.Max(15, Math.Max(polls.AliveSeconds, 2 * polls.PollMs / 1000.0)));

    /// <summary>Compares the cluster with the record. One caller at a time.</summary>
    public async Task ObserveAsync(CancellationToken cancellation)
    {
        if (!isLoaded)
        {
            recorded = await store.LoadAsync(cancellation);
            isLoaded = true;
        }

        var state = fleet.State;
        if (ReferenceEquals(state, observed) || state is not { AnsweredAt: { } answered, Map.SegmentCount: > 0 })
        {
            return;
        }

        var before = recorded;
        var observation = new MapObservation(state, clock.ToModel(answered), Grace * clock.Factor)
        {
            FormerLayout = observed?.Layout,
            ToModel = clock.ToModel,
        };
        var next = observation.AddTo(before);
        if (before is not null && next.ChangedAt != before.ChangedAt && next.Versions[^1].Changes.Any(change => change.Plan is null))
        {
            var version = await WithPlansAsync(next.Versions[^1], next.Latest, before.SeenUntil - observation.Grace, cancellation);
            next = next with { Versions = before.Versions.Add(version) };
        }

        next = next.Since(observation.At - HistoryTiers.All.Max(options.Retention));
        recorded = next.Versions.Length > MaxVersions ? next.Since(next.Versions[MaxVersions / 10].At) : next;
        observed = state;
    }

    /// <summary>Writes the record. One caller at a time.</summary>
    public async Task SaveAsync(CancellationToken cancellation)
    {
        if (recorded is not { } timeline)
        {
            return;
        }

        try
        {
            await store.SaveAsync(timeline, cancellation);
            saved = timeline;
        }
        catch (Exception e) when (e is DbException or DbUpdateException)
        {
            NotWritten(log, e.GetBaseException().Message);
        }
    }

    // Two loops, so that a slow write leaves no gap in the observations.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        SteadyWork.KeepAsync(KeepObservingAsync, log, realTime, stoppingToken),
        SteadyWork.KeepAsync(KeepSavingAsync, log, realTime, stoppingToken));

    private async Task KeepObservingAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(PollInterval, realTime);
        do
        {
            await ObserveAsync(stopping);
        }
        while (await timer.WaitForNextTickAsync(stopping));
    }

    private async Task KeepSavingAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(options.FlushSeconds), realTime);
        try
        {
            while (await timer.WaitForNextTickAsync(stopping))
            {
                if (recorded?.ChangedAt != saved?.ChangedAt || recorded?.SeenUntil - saved?.SeenUntil >= clock.ToModel(Heartbeat))
                {
                    await SaveAsync(stopping);
                }
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            await SaveAsync(CancellationToken.None);
        }
    }

    private async Task<MapVersion> WithPlansAsync(MapVersion version, MapSnapshot map, DateTimeOffset since, CancellationToken cancellation)
    {
        try
        {
            var all = await plans.ListAsync(cancellation);
            return version with
            {
                Changes = [.. version.Changes.Select(c => c with { Plan = c.Plan ?? PlanAttribution.Find(c, map, all, since) })],
            };
        }
        catch (DbException e)
        {
            NotAttributed(log, e.Message);
            return version;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Writing the history of the shard map failed ({Reason}); retrying")]
    private static partial void NotWritten(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Reading the plans failed ({Reason}); a map change is recorded without its plan")]
    private static partial void NotAttributed(ILogger logger, string reason);
}
