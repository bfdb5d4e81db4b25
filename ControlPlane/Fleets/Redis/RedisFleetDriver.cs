using System.Collections.Immutable;
using System.Data.Common;
using System.Security.Cryptography;
using System.Threading.Channels;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Members;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>The one loop that talks to the cluster: it polls, reports the load and runs the moves.</summary>
internal sealed partial class RedisFleetDriver(
    RedisFleet fleet, ClusterClient client, LoadPoller load, ClientPoller clients, MoveDriver moves, Prober prober, DrainGuard drainGuard,
    Punctuality punctuality, RedisOptions options, DataFolder folder, TimeProvider time, ILogger<RedisFleetDriver> log)
    : BackgroundService
{
    private const int Segments = 1024;

    /// <summary>With a server above this, a plan may be needed soon, so every poll reads all slots.</summary>
    private const double BusyUtilisation = 0.65;

    /// <summary>While moves are open the cluster is polled this often per dozen nodes.</summary>
    private static readonly TimeSpan MoveTick = TimeSpan.FromMilliseconds(200);

    /// <summary>The same while all of them wait.</summary>
    private static readonly TimeSpan WaitTick = TimeSpan.FromSeconds(1);

    private readonly Channel<bool> requests = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private IReadOnlyList<FleetAlert> logged = [];

    /// <summary>Refuses to start on a wrong address, password, certificate or data folder.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await fleet.LoadAsync(cancellationToken);
        await client.CheckSeedsAsync(fleet.Ledger?.Record.Nodes ?? [], folder.Path, cancellationToken);
        fleet.Requested += () => requests.Writer.TryWrite(true);
        await base.StartAsync(cancellationToken);
    }

    /// <summary>A job whose source is held is seen through, since it must not outlast its hold.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        try
        {
            await moves.FinishAsync();
        }
        catch (Exception e) when (e is DbException or DbUpdateException)
        {
            NotStored(log, e.GetBaseException().Message);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        var (period, loadPolled, loadTook) = (TimeSpan.FromMilliseconds(options.PollMs), (long?)null, TimeSpan.Zero);

        // A saturated server makes a load poll take seconds. The moves that relieve it get most of the time.
        TimeSpan LoadPeriod() =>
            MovePace() is null ? period : TimeSpan.FromTicks(Math.Max(period.Ticks, (IsJobDue() ? 4 : 2) * loadTook.Ticks));
        while (true)
        {
            var isLoadDue = loadPolled is not { } at || time.GetElapsedTime(at) >= 0.98 * LoadPeriod();
            loadPolled = isLoadDue ? time.GetTimestamp() : loadPolled;
            var goesOn = false;
            try
            {
                goesOn = await PollAsync(isLoadDue, stopping);
            }
            catch (Exception e) when (e is DbException or DbUpdateException)
            {
                NotStored(log, e.GetBaseException().Message);
            }

            LogAlerts();
            var sinceLoad = time.GetElapsedTime(loadPolled!.Value);
            loadTook = isLoadDue ? sinceLoad : loadTook;
            var untilLoad = LoadPeriod() - sinceLoad;
            var tick = MovePace() * Math.Max(1, fleet.State.Nodes.Count / 12.0) ?? untilLoad;
            await WaitAsync(goesOn ? TimeSpan.Zero : tick < untilLoad ? tick : untilLoad, stopping);
        }
    }

    /// <summary>True if the next poll should follow at once.</summary>
    private async Task<bool> PollAsync(bool withLoad, CancellationToken stopping)
    {
        var hasMoves = fleet.Ledger?.Open.Any() == true;
        var depth = (withLoad ? PollDepth.Load : 0) | (hasMoves ? PollDepth.Jobs : 0);
        var isBusy = fleet.State.Nodes.Any(node => node.Use.CpuMillicores > BusyUtilisation * node.Member.Capacity.CpuMillicores);
        depth |= hasMoves || isBusy ? 0 : PollDepth.Sparing;
        if (await client.SurveyAsync(fleet.Ledger?.Record.Nodes ?? [], depth, stopping) is not { } topology)
        {
            fleet.ShowUnreachable(client.Problem);
            return false;
        }

        // The servers may have answered while this process was not running.
        if (client.MetSilence && punctuality.Excuses())
        {
            return false;
        }

        var isFirst = fleet.State.ClusterId.Length == 0;
        var view = await fleet.ObserveAsync(topology, time.GetUtcNow(), Adopt);
        if (isFirst)
        {
            Found(log, view.Shards.Length, view.Shards.Sum(s => s.Replicas.Length), fleet.State.AdviceOnly ?? "Approved plans move slots.");
        }

        if (folder.Bind(fleet.State.ClusterId, view.Map.SegmentCount) is { } problem)
        {
            throw new StartupException(problem);
        }

        await ForgetAsync(topology);
        await GuardDrainsAsync(view, stopping);
        prober.Follow(view);
        clients.Record(view);
        load.Disturb(fleet.Ledger!.Jobs.SelectMany(job => new[] { job[0].Job!.Source, job[0].Job!.Target }));
        if (withLoad)
        {
            await fleet.ShowAsync(await load.ReportAsync(fleet.State.ClusterId, view, IsJobDue(), stopping));
        }

        // Only a poll that read the job lists may decide on moves.
        return hasMoves && await moves.TurnAsync(view, stopping);
    }

    // Servers that are being removed right now are forgotten by the resize, after their reset.
    private async Task ForgetAsync(Topology topology)
    {
        var record = fleet.Ledger!.Record;
        foreach (var (member, arguments) in MemberRules.Forgets(
            topology, options.AllowMoves ? [.. record.Removed.Except(record.InTransit)] : []))
        {
            try
            {
                await client.To(topology.Servers.First(server => server.Id == member.Self.Id)).AskAsync("CLUSTER", arguments);
            }
            catch (ServerException e)
            {
                NotForgotten(log, member.Address.ToString(), e.Message);
            }
        }
    }

    // A server can restart or join a shard while it drains.
    private async Task GuardDrainsAsync(ClusterView view, CancellationToken stopping)
    {
        if (!options.AllowMoves)
        {
            return;
        }

        var record = fleet.Ledger!.Record;
        foreach (var server in ReplicaMigration.ToRestore(view, record))
        {
            if (await drainGuard.TryRestoreAsync(server, stopping))
            {
                await NoteAsync(r => r with { ReplicaMigrationDisabled = r.ReplicaMigrationDisabled.Remove(server.Id) });
            }
        }

        var due = drainGuard.Unconfirmed(ReplicaMigration.ToDisable(view, record));
        if (due.Count > 0 && record.Halt is null
            && await fleet.PrepareDrainAsync(due, stopping) is { State: ProgressState.Refused } refused)
        {
            var halt = new Halt(SlotMove.System, refused.Reason, view.At) { IsAutomatic = true };
            await NoteAsync(r => r with { Halt = halt });
        }
    }

    private Task<bool> NoteAsync(Func<ClusterRecord, ClusterRecord> change) =>
        fleet.UpdateAsync((ledger, _) => (ledger with { Record = change(ledger.Record) }, true));

    /// <summary>Null if no move needs a poll of its own: a freeze or a pause can last for hours.</summary>
    private TimeSpan? MovePace() => fleet.Ledger is not { } ledger ? null : ledger.Open
        .Where(m => m.IsRunning || (!m.Progress.IsHeld && !m.Paused))
        .Min(m => (TimeSpan?)(m.IsQueued && m.Progress.WaitingFor is not null ? WaitTick : MoveTick));

    private bool IsJobDue() => MovePace() == MoveTick && !fleet.Ledger!.Jobs.Any();

    private Ledger Adopt() => new(
        new ClusterRecord(ClusterRecord.IdPrefix + RandomNumberGenerator.GetHexString(16, lowercase: true)),
        SlotLayout.Even(folder.FixSegmentCount(Segments)), ImmutableSortedDictionary<ulong, SlotMove>.Empty);

    private async Task WaitAsync(TimeSpan wait, CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        await ((Task)requests.Reader.ReadAsync(either.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stopping.ThrowIfCancellationRequested();
    }

    private void LogAlerts()
    {
        var alerts = fleet.State.Alerts;
        foreach (var alert in alerts.ExceptBy(logged.Select(a => a.Title), a => a.Title))
        {
            Raised(log, alert.Title, alert.Detail);
        }

        // An alert is not resolved when it only changes its title, as when a silent server is marked as failed.
        bool Continues(FleetAlert old) =>
            alerts.Any(a => a.Title == old.Title || (a.Subject.Length > 0 && (a.Rule, a.Subject) == (old.Rule, old.Subject)));
        foreach (var alert in logged.Where(old => !Continues(old)))
        {
            Cleared(log, alert.Title);
        }

        logged = alerts;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Found {Primaries} primaries and {Replicas} replicas. {Mode}")]
    private static partial void Found(ILogger logger, int primaries, int replicas, string mode);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Title}. {Detail}")]
    private static partial void Raised(ILogger logger, string title, string detail);

    [LoggerMessage(Level = LogLevel.Information, Message = "Resolved: {Title}")]
    private static partial void Cleared(ILogger logger, string title);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Server} still lists a removed server: {Reason}")]
    private static partial void NotForgotten(ILogger logger, string server, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "The database cannot be written ({Reason}). No job starts until it can")]
    private static partial void NotStored(ILogger logger, string reason);
}
