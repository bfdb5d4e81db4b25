using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Timeline.Core;

namespace ShardConsole.ControlPlane.Sharding.Timeline;

/// <summary>The one source of the past for the console, REST and the command line.</summary>
internal sealed class TimelineReader(
    ServerHistoryStore history, IncidentStore incidents, IMapHistory maps, IFleet fleet, IDbContextFactory<ControlPlaneDb> databases,
    ModelClock clock, TimeProvider realTime) : ITimeline
{
    /// <summary>A longer range takes the next coarser step.</summary>
    private const int MaxSteps = 400;

    /// <summary>The newest readings may not be written yet, which is no gap.</summary>
    private DateTimeOffset Written => clock.Ago(3 * ServerRecorder.SavePeriod);

    /// <inheritdoc/>
    public async Task<TimelineView> ReadAsync(DateTimeOffset from, DateTimeOffset to, string? server, CancellationToken cancellation)
    {
        var (now, coarsest) = (clock.GetUtcNow(), ServerHistoryStore.Steps[^1]);
        var (start, end) = (new[] { from, now - history.Retention(coarsest) }.Max(), to < now ? to : now);
        var minutes = ServerHistoryStore.Steps.FirstOrDefault(
            step => start >= now - history.Retention(step) && (end - start).TotalMinutes <= MaxSteps * step, coarsest);
        start = ServerFrame.Floor(start, minutes);
        var frames = await history.ReadAsync(minutes, start, end, cancellation);
        var count = (int)Math.Max(0, Math.Ceiling((end - start).TotalMinutes / minutes));

        var events = frames.SelectMany(frame => frame.Events).Where(e => e.At >= from && e.At <= to).Select(TimelineEvents.Of)
            .Concat(maps.Timeline.Between(from, to).ToArray().SelectMany(v => TimelineEvents.Of(v, fleet.Capabilities.HasPrimaries)))
            .Concat(await ChangesAsync(from, end, cancellation));
        bool Concerns(IReadOnlyList<string> servers) => server is null || servers.Count == 0 || servers.Contains(server);
        return new TimelineView(
            60 * minutes, [.. Enumerable.Range(0, count).Select(step => start.AddMinutes(step * minutes))],
            CurvesOf(frames, start, minutes, count).FindAll(curves => Concerns([curves.Server])), GapsOf(frames, from, end),
            [.. events.Where(e => Concerns(e.Servers)).OrderByDescending(e => (e.At, e.Kind)).Take(TimelineView.MaxEvents)],
            (await incidents.ListAsync(from, to, cancellation)).FindAll(incident => Concerns(incident.Servers)));
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<PastServer>> ServersAtAsync(DateTimeOffset at, CancellationToken cancellation)
    {
        var minutes = ServerHistoryStore.Steps[at >= clock.GetUtcNow() - history.Retention(1) ? 0 : 1];
        var frame = await history.FindAsync(minutes, at, cancellation);
        if (frame is null && at > Written)
        {
            frame = await history.FindAsync(minutes, Written, cancellation);
        }

        var isGap = frame is null || at < frame.From || (at > frame.To && frame.To < Written)
            || frame.Gaps.Any(gap => gap.From < at && at < gap.To);
        return isGap ? [] : ServersOf(frame!, minutes);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Incident>> IncidentsAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation) =>
        await incidents.ListAsync(from, to, cancellation);

    /// <inheritdoc/>
    public async Task<IncidentReport?> ReportAsync(long incident, CancellationToken cancellation)
    {
        if (await incidents.FindAsync(incident, cancellation) is not { } found)
        {
            return null;
        }

        var (now, margin) = (clock.GetUtcNow(), IncidentReview.Margin);
        var view = await ReadAsync(found.Since - margin, (found.ResolvedAt ?? now) + margin, null, cancellation);
        var (report, minutes) = (IncidentReview.Of(found, view, now), view.StepSeconds / 60);
        if (found.Group is not (CauseGroup.Load or CauseGroup.Memory) || report.Rises is not [var main, ..])
        {
            return report;
        }

        // Memory peaks when the growth has ended, so its causes are taken from the middle of the incident.
        var at = found.Group == CauseGroup.Memory ? found.OpenedAt + (((found.ResolvedAt ?? now) - found.OpenedAt) / 2) : main.PeakAt;
        if (await history.FindAsync(minutes, at, cancellation) is not { } peak)
        {
            return report;
        }

        return report with { Why = ServersOf(peak, minutes).Find(server => server.Figures.Server == main.Server)?.Explanation };
    }

    // An explanation takes the step's mean, so that it agrees with the curves.
    private static List<PastServer> ServersOf(ServerFrame frame, int minutes) =>
    [
        .. frame.Servers.OrderByDescending(figures => figures.Cpu).Select(figures => new PastServer(
            ServerFrame.Floor(frame.From, minutes), 60 * minutes, figures,
            frame.Causes.FirstOrDefault(c => c.Node == figures.Server) is { } causes ? causes with { Utilisation = figures.Cpu } : null)),
    ];

    private static List<ServerCurves> CurvesOf(List<ServerFrame> frames, DateTimeOffset start, int minutes, int count)
    {
        var servers = new Dictionary<string, ServerFigures?[]>();
        foreach (var frame in frames)
        {
            foreach (var figures in frame.Servers)
            {
                var steps = servers.GetValueOrDefault(figures.Server) ?? (servers[figures.Server] = new ServerFigures?[count]);
                steps[(int)(frame.From - start).TotalMinutes / minutes] = figures;
            }
        }

        return [.. servers.OrderBy(server => server.Key, StringComparer.Ordinal).Select(server => CurvesOf(server.Key, server.Value))];
    }

    private static ServerCurves CurvesOf(string server, ServerFigures?[] steps) => new(
        server, Array.ConvertAll(steps, s => s?.Cpu), Array.ConvertAll(steps, s => s?.PeakCpu), Array.ConvertAll(steps, s => s?.Memory),
        Array.ConvertAll(steps, s => s?.LatencyMs), Array.ConvertAll(steps, s => s?.ErrorsPerSecond))
    {
        HitRatio = Array.ConvertAll(steps, s => s?.HitRatio),
    };

    private List<TimelineGap> GapsOf(List<ServerFrame> frames, DateTimeOffset from, DateTimeOffset to)
    {
        var end = frames is [.., var last] && last.To >= Written ? last.To : to;
        return
        [
            .. ServerFrame.GapsOf([new(from, from, [], []), .. frames, new(end, end, [], [])]).Where(gap => gap.To > from && gap.From < to),
        ];
    }

    private async Task<IEnumerable<TimelineEvent>> ChangesAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation)
    {
        byte[] hidden = [(byte)PlanState.NothingToDo, (byte)PlanState.Stale, (byte)PlanState.Expired];
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var steps = await db.PlanLog.AsNoTracking().Where(row => row.At >= from && row.At <= to && !hidden.Contains(row.State))
            .OrderByDescending(row => row.Id).Take(TimelineView.MaxEvents).ToListAsync(cancellation);

        // The audit log is in real time, and the model clock may have changed its speed, so the exact range is applied afterwards.
        string[] actions = [.. TimelineEvents.SettingsActions, .. TimelineEvents.OperatorActions];
        var latest = realTime.GetUtcNow().AddSeconds(1) - ((clock.GetUtcNow() - to) / Math.Max(clock.Factor, clock.CurrentFactor));
        var changes = await db.Audit.AsNoTracking().Where(row => row.At <= latest && actions.Contains(row.Action))
            .OrderByDescending(row => row.Id).Take(TimelineView.MaxEvents).ToListAsync(cancellation);

        // A hold repeats the plan's state.
        return steps.GroupBy(row => (row.PlanHash, row.State), (_, same) => TimelineEvents.Of(same.Last()))
            .Concat(changes.Select(row => TimelineEvents.Of(row, clock.ToModel(row.At))).Where(e => e.At >= from && e.At <= to));
    }
}
