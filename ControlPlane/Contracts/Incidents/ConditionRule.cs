using System.Text.Json.Serialization;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Incidents;

/// <summary>How urgently a person is needed.</summary>
/// <remarks>Persisted by name.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<IncidentSeverity>))]
internal enum IncidentSeverity
{
    [JsonStringEnumMemberName("warning")]
    Warning,

    [JsonStringEnumMemberName("critical")]
    Critical,
}

/// <summary>What a condition means for clients, and so for the cluster's status.</summary>
internal enum ClientHarm
{
    None,

    /// <summary>Some requests fail, or one more failure would make them fail.</summary>
    Risk,

    /// <summary>Some keys are not served, whichever server is asked.</summary>
    Outage,

    /// <summary>The server takes no writes. That is an outage if it alone owns slots, and otherwise a risk.</summary>
    Fault,
}

/// <summary>Conditions of one group can have a common cause, and then share an incident.</summary>
/// <remarks>Persisted by name.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<CauseGroup>))]
internal enum CauseGroup
{
    /// <summary>It shares an incident only with conditions of its own kind.</summary>
    [JsonStringEnumMemberName("other")]
    Other,

    [JsonStringEnumMemberName("availability")]
    Availability,

    [JsonStringEnumMemberName("load")]
    Load,

    [JsonStringEnumMemberName("memory")]
    Memory,
}

/// <summary>What follows when a condition has lasted.</summary>
internal enum Consequence
{
    Incident,

    /// <summary>An incident that stays until it is acknowledged, and that no silence covers.</summary>
    Acknowledgement,

    /// <summary>An item under "Action required", without a message.</summary>
    Notice,

    /// <summary>It shows only in the metric, among the alerts, or as a webhook event of its own.</summary>
    None,
}

/// <summary>A row of the <see cref="ConditionTable"/>. Durations are real time.</summary>
/// <param name="Kind">Persisted and sent. Never rename one.</param>
/// <param name="Hold">How long it must hold before anybody is told.</param>
/// <param name="Evidence">When it holds, in Markdown, for the manual.</param>
internal sealed record ConditionRule(string Kind, CauseGroup Group, ClientHarm Harm, TimeSpan Hold, string Evidence, string Remedy)
{
    /// <summary>The longest hold of an outage. One lost poll or an election is shorter.</summary>
    public static readonly TimeSpan OutageHold = TimeSpan.FromSeconds(10);

    /// <summary>An outage is critical whatever this says.</summary>
    public IncidentSeverity Severity { get; init; }

    /// <summary>How long it must be gone before it has ended.</summary>
    public TimeSpan Clear { get; init; } = TimeSpan.FromMinutes(1);

    public Consequence Consequence { get; init; }

    public ConditionScope Scope { get; init; } = ConditionScope.All;

    /// <summary>Its <see cref="NeedsYou.Kind"/>.</summary>
    public string ItemKind { get; init; } = "alert";

    public bool OpensIncident => Consequence is Consequence.Incident or Consequence.Acknowledgement;

    public Impact ImpactOn(bool ownsSlots) => Harm switch
    {
        ClientHarm.None => Impact.None,
        ClientHarm.Outage => Impact.Outage,
        ClientHarm.Fault when ownsSlots => Impact.Outage,
        _ => Impact.Degraded,
    };

    /// <param name="subject">A server's name; empty for the cluster.</param>
    public Condition On(string subject, string title, string evidence) => new(this, subject, title, evidence);
}
