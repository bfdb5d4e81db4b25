using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Timeline.Core;

/// <summary>Reads from the timeline what rose during an incident, what was done, and whether it helped.</summary>
internal static class IncidentReview
{
    /// <summary>How much of the time before and after an incident is read.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMinutes(15);

    private const int MaxRises = 6, MaxActions = 20;

    /// <summary>An action that helps ends the incident within this time. It can be observed up to a poll after that end.</summary>
    private static readonly TimeSpan TakesEffect = TimeSpan.FromMinutes(5), Lag = TimeSpan.FromSeconds(15);

    /// <summary>With the least rise that is worth a mention.</summary>
    private static readonly (string Name, CauseGroup Group, double Least, Func<ServerCurves, IReadOnlyList<double?>> Of)[] Figures =
    [
        (FigureRise.Cpu, CauseGroup.Load, 0.2, server => server.Cpu),
        (FigureRise.Memory, CauseGroup.Memory, 0.1, server => server.Memory),
        (FigureRise.Errors, CauseGroup.Availability, 0.1, server => server.ErrorsPerSecond),
        (FigureRise.Latency, CauseGroup.Other, 5, server => server.LatencyMs),
    ];

    /// <summary>The report without its causes.</summary>
    public static IncidentReport Of(Incident incident, TimelineView view, DateTimeOffset now)
    {
        var (since, end, servers) = (incident.Since, incident.ResolvedAt ?? now, incident.Servers);
        DateTimeOffset From(TimelineEvent e) => since - (e.Kind == TimelineEventKind.Plan && MayFollowMove(incident) ? TakesEffect : Lag);
        var actions = view.Events.Where(e => e.At >= From(e) && e.At <= end + Lag)
            .Where(e => e.Servers.Count == 0 || servers.Count == 0 || e.Servers.Intersect(servers).Any())
            .Where(e => Concerns(e, incident)).DistinctBy(e => e.Title).Take(MaxActions).Reverse().ToList();
        var rises = RisesOf(incident, view, end);
        var (helped, result) = Judge(incident, actions.FindLast(e => e.At > since && CanHelp(e)), view.Gaps, now);
        if (incident.Group is CauseGroup.Load or CauseGroup.Memory && rises is [{ After: not null } main, ..])
        {
            var when = incident.ResolvedAt is null ? "is now" : "was then";
            result += $" {Show.Sentence(main.Figure)} of {main.Server} {when} at {main.Format(main.After)}.";
        }

        return new IncidentReport(incident, rises, null, actions, helped, result);
    }

    private static bool MayFollowMove(Incident incident) =>
        incident.Conditions.Any(c => c.Kind == ConditionTable.ErrorsRose.Kind || c.Kind == ConditionTable.ClientsHurt.Kind);

    // No plan or setting mends a failed server.
    private static bool Concerns(TimelineEvent e, Incident incident) => incident.Group != CauseGroup.Availability || MayFollowMove(incident)
        || e.Kind is not (TimelineEventKind.Plan or TimelineEventKind.Settings or TimelineEventKind.LeaderChange);

    private static bool CanHelp(TimelineEvent e) => e.PlanState == PlanState.Done
        || e.Kind is TimelineEventKind.Restart or TimelineEventKind.Failover or TimelineEventKind.OutsideMove or TimelineEventKind.Settings;

    private static (bool? Helped, string Result) Judge(
        Incident incident, TimelineEvent? action, IReadOnlyList<TimelineGap> gaps, DateTimeOffset now)
    {
        if (incident.AcknowledgedBy is { } by)
        {
            return (null, $"Acknowledged by {by}.");
        }

        if (incident.NeedsAcknowledgement)
        {
            return (null, "It stays open until it is acknowledged.");
        }

        if (gaps.Any(gap => gap.From < incident.ResolvedAt && incident.ResolvedAt <= gap.To + Lag))
        {
            return (null, "It was over when the control plane came back.");
        }

        if (incident.IsRecovering)
        {
            return (null, "It has gone, and the incident ends unless it returns.");
        }

        if (action is null)
        {
            return (null, incident.ResolvedAt is null ? "Nothing yet." : "It ended without a change that ShardConsole could see.");
        }

        var delay = (incident.ResolvedAt ?? now) - action.At;
        if (delay > TakesEffect)
        {
            return (false, $"It went on for {Show.Duration(delay)} after the last change, so that did not help.");
        }

        return incident.ResolvedAt is null
            ? (null, "It is too early to say whether the last change helps.")
            : (true, $"It ended right after this change: {action.Title}.");
    }

    // Overload shows in latency, and full memory in errors. Anything can be behind a failure.
    private static bool MayBelong(CauseGroup figure, CauseGroup incident) => incident switch
    {
        CauseGroup.Load => figure is CauseGroup.Load or CauseGroup.Other,
        CauseGroup.Memory => figure is CauseGroup.Memory or CauseGroup.Availability,
        _ => true,
    };

    private static List<FigureRise> RisesOf(Incident incident, TimelineView view, DateTimeOffset end)
    {
        var (since, servers, lead) = (incident.Since, incident.Servers, incident.Lead.Subject);
        var rises = new List<(FigureRise Rise, bool IsMain)>();
        foreach (var server in view.Servers.Where(server => servers.Count == 0 || servers.Contains(server.Server)))
        {
            foreach (var figure in Figures.Where(figure => MayBelong(figure.Group, incident.Group)))
            {
                var points = view.Times.Zip(figure.Of(server), (at, value) => (At: at, End: at.AddSeconds(view.StepSeconds), Value: value))
                    .Where(point => point.Value is not null).ToList();
                var during = points.FindAll(point => point.End > since && point.At <= end);
                if (during.Count == 0)
                {
                    continue;
                }

                // The rise begins before the limit is reached, so the last step before the incident is no baseline.
                var before = points.Where(point => point.End <= since).TakeLast(5).Min(point => point.Value);
                var peak = during.MaxBy(point => point.Value);
                var after = incident.ResolvedAt is null ? points[^1] : points.Find(point => point.At >= end);
                var isMain = figure.Group == incident.Group && figure.Group is CauseGroup.Load or CauseGroup.Memory;
                if ((isMain && servers.Count > 0) || peak.Value - before >= figure.Least)
                {
                    rises.Add((new FigureRise(server.Server, figure.Name, before, peak.Value!.Value, peak.At, after.Value), isMain));
                }
            }
        }

        return [.. rises.OrderByDescending(r => (r.IsMain, r.Rise.Server == lead, r.Rise.Peak)).Select(r => r.Rise).Take(MaxRises)];
    }
}
