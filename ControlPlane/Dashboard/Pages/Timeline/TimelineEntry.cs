using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Timeline;

/// <summary>A row of the list of what happened.</summary>
internal sealed record TimelineEntry(DateTimeOffset At, string Kind, string Tone, string Text, string? Link)
{
    /// <summary>The newest first.</summary>
    public static List<TimelineEntry> Of(TimelineView view) =>
    [
        .. view.Incidents.Take(TimelineView.MaxEvents).Select(Of).Concat(view.Events.Select(Of))
            .Concat(view.Gaps.TakeLast(TimelineView.MaxEvents).Select(Of)).OrderByDescending(entry => entry.At),
    ];

    public static string ToneOf(Incident incident) => incident.Severity == IncidentSeverity.Critical ? "err" : "warn";

    public static string NameOf(TimelineEventKind kind) => kind switch
    {
        TimelineEventKind.FullSync => "full sync",
        TimelineEventKind.LeaderChange => "leader change",
        TimelineEventKind.OutsideMove => "outside move",
        _ => Show.Word(kind),
    };

    private static TimelineEntry Of(Incident incident)
    {
        var state = incident.ResolvedAt is { } end ? $"for {Show.Duration(end - incident.Since)}" : IncidentText.State(incident);
        return new(incident.Since, $"incident {incident.Id}", ToneOf(incident), $"{incident.Title}, {state}", Urls.Incident(incident.Id));
    }

    private static TimelineEntry Of(TimelineEvent e) =>
        e.Plan is null ? new(e.At, NameOf(e.Kind), "plain", e.Title, null) : new(e.At, NameOf(e.Kind), "after", e.Title, Urls.Plan(e.Plan));

    private static TimelineEntry Of(TimelineGap gap) =>
        new(gap.From, "gap", "plain", $"The control plane recorded nothing for {Show.Duration(gap.To - gap.From)}", null);
}
