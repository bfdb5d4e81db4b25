using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Timeline.Core;

namespace ShardConsole.ControlPlane.Sharding.Timeline;

/// <summary>Records each server's figures, leading causes, restarts and full syncs.</summary>
internal sealed partial class ServerRecorder(
    IFleet fleet, LoadIntake intake, ClientHistory clients, TermsSource terms, ServerHistoryStore store, ModelClock clock,
    TimeProvider realTime, ILogger<ServerRecorder> log) : BackgroundService
{
    /// <summary>The real time between two writes. A crash adds up to this much to its gap.</summary>
    public static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(15);

    /// <summary>The minutes that wait while the database cannot be written.</summary>
    private const int MaxPending = 1440;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    /// <summary>A reading stands for the real time since the one before, up to this long.</summary>
    private static readonly TimeSpan LongestReading = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan CausesPeriod = TimeSpan.FromSeconds(10);

    private readonly List<ServerFrame> pending = [];
    private Dictionary<string, ProcessMark>? marks;
    private List<ServerExplanation> causes = [];
    private DateTimeOffset explainedAt;
    private DateTimeOffset savedAt;
    private (DateTimeOffset Real, DateTimeOffset Model) last;

    /// <summary>Takes a reading, and writes if that is due. One caller at a time.</summary>
    public async Task RecordAsync(CancellationToken cancellation)
    {
        if (marks is null)
        {
            await store.MaybeEraseKeyNamesAsync(cancellation);
            marks = await store.MarksAsync(cancellation);
        }

        var (state, before) = (intake.AsCounted(fleet.State), last);
        last = (realTime.GetUtcNow(), clock.GetUtcNow());
        if (last.Real - before.Real > LongestReading || last.Model <= before.Model || state.Nodes.Count == 0)
        {
            return;
        }

        var alive = state.Nodes.Where(node => node.Health == NodeHealth.Alive).ToList();
        var figures = alive.ConvertAll(node => ServerReadings.FiguresOf(node, ClientsOf(node)));
        MaybeExplain(figures);
        Add(new ServerFrame(before.Model, last.Model, figures, EventsOf(state, marks)) { Causes = causes });
        if ((last.Real - savedAt).Duration() >= SavePeriod)
        {
            await SaveAsync(cancellation);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Period, realTime);
        try
        {
            while (await timer.WaitForNextTickAsync(stopping))
            {
                await RecordAsync(stopping);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            await SaveAsync(CancellationToken.None);
        }
    }

    private ClientFigures? ClientsOf(FleetNode node) =>
        clients.Of(node.Id) is [.., var latest] && last.Real - latest.To < LongestReading ? latest.Figures : null;

    private void MaybeExplain(List<ServerFigures> figures)
    {
        if ((last.Real - explainedAt).Duration() >= CausesPeriod)
        {
            var explained = figures.Select(server => terms.Current.Explain(server.Server)).OfType<ServerExplanation>();
            causes = [.. explained.Select(ServerReadings.Leading)];
            explainedAt = last.Real;
        }
    }

    private List<ServerEvent> EventsOf(FleetState state, Dictionary<string, ProcessMark> known)
    {
        var (events, next) = (new List<ServerEvent>(), new Dictionary<string, ProcessMark>());
        foreach (var node in state.Nodes)
        {
            var before = known.GetValueOrDefault(node.Id.ToString());
            if ((MarkOf(node) ?? before) is { } now)
            {
                next[node.Id.ToString()] = now;
                events.AddRange(ServerReadings.EventsOf(node.Member.Name, before ?? now, now, last.Model));
            }
        }

        marks = next;
        return events;
    }

    private static ProcessMark? MarkOf(FleetNode node)
    {
        if (node.Vitals is { } vitals)
        {
            return new ProcessMark(node.RunId, vitals.FullSyncs);
        }

        return node is { Account: null, RunId.Length: > 0 } ? new ProcessMark(node.RunId, 0) : null;
    }

    // Under a fast clock, one reading covers several minutes.
    private void Add(ServerFrame reading)
    {
        for (var from = reading.From; from < reading.To;)
        {
            var minute = ServerFrame.Floor(from, 1);
            var end = minute.AddMinutes(1);
            var part = end < reading.To ? reading with { From = from, To = end, Events = [] } : reading with { From = from };
            if (pending is [.., var open] && ServerFrame.Floor(open.From, 1) == minute)
            {
                pending[^1] = open.Then(part);
            }
            else
            {
                pending.Add(part);
            }

            from = end;
        }

        pending.RemoveRange(0, Math.Max(0, pending.Count - MaxPending));
    }

    private async Task SaveAsync(CancellationToken cancellation)
    {
        savedAt = last.Real;
        if (pending.Count == 0)
        {
            return;
        }

        try
        {
            await store.AppendAsync(pending, marks!, cancellation);
            pending.Clear();
        }
        catch (Exception e) when (e is DbException or DbUpdateException)
        {
            NotWritten(log, e.GetBaseException().Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Writing the servers' history failed ({Reason}); retrying")]
    private static partial void NotWritten(ILogger logger, string reason);
}
