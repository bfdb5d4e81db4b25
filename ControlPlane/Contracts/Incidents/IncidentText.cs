namespace ShardConsole.ControlPlane.Contracts.Incidents;

/// <summary>The sentences about an incident that webhooks, the console and the command line share.</summary>
internal static class IncidentText
{
    public const string UnknownCause = "Cause unknown.";

    private const int MaxListed = 5;

    /// <summary>The leading condition's title, with the number of other servers.</summary>
    public static string Title(string title, string subject, IEnumerable<string> subjects)
    {
        var others = subjects.Where(name => name.Length > 0 && name != subject).Distinct().Count();
        return others == 0 || subject.Length == 0 ? title : $"{title} ({others} more affected)";
    }

    public static string Detail(Incident incident, IncidentCondition lead) =>
        Join(lead.Evidence, lead.Cause, lead.EndedAt is null ? lead.Progress : "", Others(incident, lead), Recurrence(incident));

    /// <summary>Names the other subjects, the newest first, since a message about a worsening is about them.</summary>
    public static string Others(Incident incident, IncidentCondition lead)
    {
        var titles = incident.Current.Where(c => c.GoneAt is null || lead.GoneAt is not null).Prepend(lead)
            .DistinctBy(c => c.Subject.Length > 0 ? c.Subject : c.Key).Skip(1)
            .OrderByDescending(c => c.JoinedAt).Select(c => c.Title).ToList();
        if (titles.Count == 0)
        {
            return "";
        }

        var rest = titles.Count > MaxListed ? $"; and {titles.Count - MaxListed} more" : "";
        return $"Also: {string.Join("; ", titles.Take(MaxListed))}{rest}.";
    }

    public static string Recurrence(Incident incident) => incident.Recurrences switch
    {
        0 => "",
        1 => "It has returned once.",
        var times => $"It keeps returning: {times} times so far.",
    };

    public static string State(Incident incident) =>
        incident is { ResolvedAt: null, Silenced: true } ? "silenced" : Show.Word(incident.State);

    /// <summary>The condition that began the story, and its worst effect.</summary>
    public static string Happened(Incident incident)
    {
        var (origin, worst) = (incident.Origin, incident.Conditions.MaxBy(condition => condition.Severity)!);
        var title = Title(origin.PresentTitle, origin.Subject, incident.Servers);
        var evidence = origin.PresentTitle == origin.Title ? origin.Evidence : "";
        return Join($"{title}.", evidence, worst.Severity > origin.Severity ? $"Also: {worst.Title}." : "", Recurrence(incident));
    }

    /// <summary>Empty if no condition has a cause.</summary>
    public static string Cause(Incident incident) =>
        incident.Conditions.Prepend(incident.Origin).FirstOrDefault(condition => condition.Cause.Length > 0)?.Cause ?? "";

    public static string Join(params string[] sentences) => string.Join(' ', sentences.Where(sentence => sentence.Length > 0));
}
