using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Incidents;

/// <summary>A row of the <see cref="ConditionTable"/> that holds now.</summary>
/// <param name="Subject">A server's name; empty for the cluster.</param>
/// <param name="Evidence">The figures, and what to do about them. It names no key.</param>
internal sealed record Condition(ConditionRule Rule, string Subject, string Title, string Evidence)
{
    /// <summary>Tells apart several conditions of one kind and subject.</summary>
    public string Instance { get; init; } = "";

    public Impact Impact { get; init; } = Rule.ImpactOn(ownsSlots: false);

    /// <summary>A plan or a shortage belongs to the group of the resource that it is about.</summary>
    public CauseGroup Group { get; init; } = Rule.Group;

    /// <summary>The main cause. Only this text may name keys.</summary>
    public string Cause { get; init; } = "";

    /// <summary>What is being done about it, or why nothing is; may be empty.</summary>
    public string Progress { get; init; } = "";

    /// <summary>Where to act on it; null for the page of its server.</summary>
    public PageLink? Page { get; init; }

    /// <summary>When what it predicts will happen, in model time.</summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>The share of errors or misses before they rose; null for other conditions.</summary>
    public double? UsualShare { get; init; }

    /// <summary>It reports an event that is already over, such as a single stall.</summary>
    public bool IsPast { get; init; }

    /// <summary>No failure in another shard can have caused it, although one can cause others of its kind.</summary>
    public bool IsLocal { get; init; }

    public string Key { get => field ?? $"{Rule.Kind} {Subject} {Instance}".TrimEnd(); init; }

    public IncidentSeverity Severity => Impact == Impact.Outage ? IncidentSeverity.Critical : Rule.Severity;

    public TimeSpan Hold => Impact == Impact.Outage && Rule.Hold > ConditionRule.OutageHold ? ConditionRule.OutageHold : Rule.Hold;

    public NeedsYou ToItem()
    {
        var page = Page ?? (Subject.Length > 0 ? new PageLink(Urls.Node(Subject), "View node") : new PageLink(Urls.Fleet, "View nodes"));
        var kind = Impact == Impact.Outage ? "outage" : Rule.ItemKind;
        return new NeedsYou(kind, Title, IncidentText.Join(Evidence, Cause, Progress), page.Url, page.Label, DueAt)
        {
            Server = Subject.Length > 0 ? Subject : null,
        };
    }
}

internal sealed record PageLink(string Url, string Label);
