using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts.Incidents;

[JsonConverter(typeof(JsonStringEnumConverter<IncidentState>))]
internal enum IncidentState
{
    [JsonStringEnumMemberName("open")]
    Open,

    [JsonStringEnumMemberName("resolved")]
    Resolved,
}

/// <summary>Lasting conditions with one cause. Times are model time.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Conditions">At least one.</param>
internal sealed record Incident(long Id, CauseGroup Group, DateTimeOffset OpenedAt, IReadOnlyList<IncidentCondition> Conditions)
{
    public DateTimeOffset? ResolvedAt { get; init; }

    /// <summary>The highest since it last opened.</summary>
    public IncidentSeverity Severity { get; init; }

    /// <summary>How often it was announced: when it opened, worsened or returned. It is 0 if it was silenced throughout.</summary>
    public int Revision { get; init; }

    /// <summary>The latest announcement since it last opened; null without one.</summary>
    public DateTimeOffset? AnnouncedAt { get; init; }

    /// <summary>The severity of that announcement.</summary>
    public IncidentSeverity AnnouncedSeverity { get; init; }

    /// <summary>The key of the condition that it was about; null if version 0.4 made it.</summary>
    public string? AnnouncedKey { get; init; }

    /// <summary>How often it opened again after it was resolved.</summary>
    public int Reopenings { get; init; }

    public string? AcknowledgedBy { get; init; }

    public IncidentState State => ResolvedAt is null ? IncidentState.Open : IncidentState.Resolved;

    /// <summary>The kind of its leading condition.</summary>
    public string Kind => Lead.Kind;

    public string Title => IncidentText.Title(Lead.PresentTitle, Lead.Subject, Current.Select(condition => condition.Subject));

    public string Detail => IncidentText.Detail(this, Lead);

    public IReadOnlyList<string> Servers =>
        [.. Conditions.Select(condition => condition.Subject).Where(name => name.Length > 0).Distinct()];

    /// <summary>When its first condition began.</summary>
    public DateTimeOffset Since => Conditions.Min(condition => condition.Since);

    /// <summary>How often it went away and came back.</summary>
    public int Recurrences => Math.Max(Reopenings, Conditions.Max(condition => condition.Returns));

    /// <summary>A silence covers all that still holds.</summary>
    public bool Silenced => Current.All(condition => condition.Silenced);

    /// <summary>Data was lost, so it stays open until a person acknowledges it.</summary>
    public bool NeedsAcknowledgement => ResolvedAt is null && ConditionTable.Of(Kind).Consequence == Consequence.Acknowledgement;

    /// <summary>The path of its page in the console.</summary>
    public string Link => Urls.Rooted(Urls.Incident(Id));

    internal IEnumerable<IncidentCondition> Active => Conditions.Where(condition => condition.EndedAt is null);

    /// <summary>Its active conditions, or all if none is active; the most important first.</summary>
    internal IEnumerable<IncidentCondition> Current => (Active.Any() ? Active : Conditions)
        .OrderBy(c => c.Silenced).ThenByDescending(c => c.Severity).ThenBy(c => ConditionTable.RankOf(c.Kind));

    /// <summary>The condition that the story is about, even if it has ended: the table lists causes before their effects.</summary>
    internal IncidentCondition Origin => Conditions.MinBy(c => (ConditionTable.RankOf(c.Kind), -(int)c.Severity, c.Since))!;

    /// <summary>It is open only in case a condition returns.</summary>
    internal bool IsRecovering => ResolvedAt is null && Active.All(condition => condition.GoneAt is not null);

    /// <summary>When its conditions were last seen; null while one holds.</summary>
    internal DateTimeOffset? OverAt => ResolvedAt ?? (IsRecovering ? Conditions.Max(c => c.EndedAt ?? c.GoneAt) : null);

    /// <summary>A plan waited, and no server was affected.</summary>
    internal bool IsAboutPlan => Conditions.All(condition => condition.Kind == ConditionTable.PlanWaiting.Kind);

    internal IncidentCondition Lead => Current.First();
}

/// <summary>A condition as it was when it joined its incident, or last worsened.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Key">Unique within the incident.</param>
/// <param name="Subject">A server's name; empty for the cluster.</param>
/// <param name="Cause">The main cause; empty if it is unknown.</param>
/// <param name="Since">When it first began.</param>
internal sealed record IncidentCondition(
    string Key, string Kind, string Subject, IncidentSeverity Severity, string Title, string Evidence, string Cause, DateTimeOffset Since)
{
    /// <summary>When it last joined the incident.</summary>
    public DateTimeOffset JoinedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>How often it went away and came back.</summary>
    public int Returns { get; init; }

    /// <summary>When it was last seen, while it has to stay away for longer to end; otherwise null.</summary>
    public DateTimeOffset? GoneAt { get; init; }

    public bool Silenced { get; init; }

    /// <summary>The share of errors or misses before they rose; null for other conditions.</summary>
    public double? UsualShare { get; init; }

    /// <summary>Keys were not served.</summary>
    public bool Outage { get; init; }

    /// <inheritdoc cref="Condition.IsLocal"/>
    public bool IsLocal { get; init; }

    /// <summary>An announcement has covered it.</summary>
    public bool Announced { get; init; }

    /// <inheritdoc cref="Condition.Progress"/>
    public string Progress { get; init; } = "";

    public string Remedy => ConditionTable.Of(Kind).Remedy;

    /// <summary>A plan that has left its queue must not go on asking for approval.</summary>
    internal string PresentTitle =>
        Kind == ConditionTable.PlanWaiting.Kind && (EndedAt ?? GoneAt) is not null ? "A plan was waiting for an operator" : Title;
}
