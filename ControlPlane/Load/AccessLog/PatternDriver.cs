using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.AccessLog;

/// <summary>Feeds the keeper with the nodes' reports, looks for patterns now and then, and saves what was gathered in the database.</summary>
internal sealed partial class PatternDriver(
    PatternKeeper keeper, PatternOptions options, LoadIntake intake, IFleet fleet, PatternStore store, ModelClock clock, TimeProvider realTime, ILogger<PatternDriver> log) : BackgroundService
{
    /// <summary>Real seconds between two looks.</summary>
    private const int LookSeconds = 30;

    /// <summary>Looks between two savings: what is lost by a kill is a few minutes of samples.</summary>
    private const int SaveEvery = 20;

    private readonly TaskCompletionSource ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>What imports have left and is in the keeper, but not yet in what was saved.</summary>
    private readonly HashSet<int> added = [];

    private (double? Total, int[] Hosts) searched = (null, []);

    /// <summary>Ends when reports are taken.</summary>
    public Task Ready => ready.Task;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using (var second = new PeriodicTimer(TimeSpan.FromSeconds(1), realTime))
        {
            while (intake.Live is null && await second.WaitForNextTickAsync(stopping))
            {
                // The number of segments is known with the cluster.
            }
        }

        if (keeper.Segments == 0)
        {
            keeper.Begin(intake.Live!.Segments, await store.LoadAsync(intake.Live.Segments, options, Unread, stopping), clock.GetUtcNow());
        }

        await TryAsync(() => TakeLeftAsync(stopping));
        Action<LoadReport> take = keeper.Take;
        intake.Taken += take;
        ready.TrySetResult();
        try
        {
            using var timer = new PeriodicTimer(TimeSpan.FromSeconds(LookSeconds), realTime);
            for (var looks = 1; await timer.WaitForNextTickAsync(stopping); looks++)
            {
                var isSaved = looks % SaveEvery == 0;
                await TryAsync(() => LookAsync(isSaved, stopping));
            }
        }
        finally
        {
            intake.Taken -= take;
            await TryAsync(() => SaveAsync(CancellationToken.None));
        }
    }

    private async Task LookAsync(bool isSaved, CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        keeper.DecayTo(now);
        await TakeLeftAsync(cancellation);
        var (total, hosts) = (keeper.Summary().Accesses, Hosts(fleet.State));

        // A search copies megabytes, and a Valkey or Redis Cluster rarely has new samples.
        if (isSaved || total != searched.Total || !hosts.SequenceEqual(searched.Hosts))
        {
            var snapshot = keeper.Snapshot();
            await Task.Run(() => keeper.Look(snapshot, now, hosts), cancellation);
            searched = (total, hosts);
        }

        if (isSaved)
        {
            await SaveAsync(cancellation);
        }
    }

    // The node that leads each segment, as its place among those that lead.
    private static int[] Hosts(FleetState state)
    {
        var leaders = state.Map.Shards.ToDictionary(s => s.Id, s => state.LeaderOf(s.Id));
        var nodes = leaders.Values.Distinct().ToList();
        var places = leaders.ToDictionary(l => l.Key, l => nodes.IndexOf(l.Value));
        return [.. state.Map.Owners.Select(owner => places.GetValueOrDefault(owner, -1))];
    }

    // What an import on the command line has left is added and saved with what there was, and is left no more: once, also when this process is killed or the disk is full.
    private async Task TakeLeftAsync(CancellationToken cancellation)
    {
        foreach (var (id, sketch) in await store.LeftAsync(keeper.Segments, options, Unread, cancellation))
        {
            if (added.Add(id))
            {
                keeper.Add(sketch);
            }
        }

        if (added.Count > 0)
        {
            await SaveAsync(cancellation);
        }
    }

    private async Task SaveAsync(CancellationToken cancellation)
    {
        await store.SaveAsync(keeper.Snapshot(), clock.GetUtcNow(), added, cancellation);
        added.Clear();
    }

    /// <summary>A database that cannot be written now must not end the program: what was gathered is still here, and is saved with a later look.</summary>
    private async Task TryAsync(Func<Task> part)
    {
        try
        {
            await part();
        }
        catch (Exception e) when (e is System.Data.Common.DbException or Microsoft.EntityFrameworkCore.DbUpdateException)
        {
            NotKept(log, (e.InnerException ?? e).Message);
        }
    }

    private void Unread(string reason) => Unusable(log, reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Discarded the saved access patterns ({Reason}); collecting them again")]
    private static partial void Unusable(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not save the access patterns ({Reason}); will retry")]
    private static partial void NotKept(ILogger logger, string reason);
}
