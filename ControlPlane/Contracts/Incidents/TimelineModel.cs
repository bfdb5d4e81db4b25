using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts.Incidents;

/// <summary>One server in one step of time. An unknown figure is null.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Cpu">The mean, as a ratio of its capacity.</param>
/// <param name="PeakCpu">The highest reading.</param>
/// <param name="Memory">The highest reading, as a ratio of its limit.</param>
/// <param name="LatencyMs">The mean round trip of a PING on Valkey and Redis; the p99 service time on ShardConsole's nodes.</param>
internal sealed record ServerFigures(
    string Server, double? Cpu, double? PeakCpu, double? Memory, double? LatencyMs, double? ErrorsPerSecond)
{
    /// <inheritdoc cref="ClientFigures.HitRatio"/>
    public double? HitRatio { get; init; }
}

/// <summary>One server's figures, with a value for each step. Null is a gap.</summary>
internal sealed record ServerCurves(
    string Server, IReadOnlyList<double?> Cpu, IReadOnlyList<double?> PeakCpu, IReadOnlyList<double?> Memory,
    IReadOnlyList<double?> LatencyMs, IReadOnlyList<double?> ErrorsPerSecond)
{
    public IReadOnlyList<double?> HitRatio { get; init; } = [];
}

/// <remarks>Persisted by name.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<TimelineEventKind>))]
internal enum TimelineEventKind
{
    [JsonStringEnumMemberName("restart")]
    Restart,

    [JsonStringEnumMemberName("full-sync")]
    FullSync,

    /// <summary>A shard got another primary, or elected a leader after losing one.</summary>
    [JsonStringEnumMemberName("failover")]
    Failover,

    /// <summary>Another tool moved slots.</summary>
    [JsonStringEnumMemberName("outside-move")]
    OutsideMove,

    [JsonStringEnumMemberName("plan")]
    Plan,

    [JsonStringEnumMemberName("settings")]
    Settings,

    /// <summary>A silence, an acknowledgement or a pause of rebalancing.</summary>
    [JsonStringEnumMemberName("operator")]
    Operator,

    /// <summary>One of our nodes handed shards to another without a plan, as when it stops or a preferred leader returns.</summary>
    [JsonStringEnumMemberName("leader-change")]
    LeaderChange,
}

/// <summary>Something that happened at one moment of model time.</summary>
/// <param name="Servers">Empty if it concerns the cluster.</param>
internal sealed record TimelineEvent(DateTimeOffset At, TimelineEventKind Kind, string Title, IReadOnlyList<string> Servers)
{
    public string? Plan { get; init; }

    /// <summary>The state that the plan entered.</summary>
    public PlanState? PlanState { get; init; }
}

/// <summary>A time in which the control plane recorded nothing.</summary>
internal sealed record TimelineGap(DateTimeOffset From, DateTimeOffset To);

/// <summary>What happened in a range of model time.</summary>
/// <param name="Times">The start of each step.</param>
/// <param name="Events">The newest first, 500 at most.</param>
/// <param name="Incidents">The newest first.</param>
internal sealed record TimelineView(
    int StepSeconds, IReadOnlyList<DateTimeOffset> Times, IReadOnlyList<ServerCurves> Servers, IReadOnlyList<TimelineGap> Gaps,
    IReadOnlyList<TimelineEvent> Events, IReadOnlyList<Incident> Incidents)
{
    public const int MaxEvents = 500;
}

/// <summary>A server in the recorded step that contains a past time.</summary>
/// <param name="From">The start of that step.</param>
/// <param name="Explanation">Its leading causes, when it was busiest in that step.</param>
internal sealed record PastServer(DateTimeOffset From, int StepSeconds, ServerFigures Figures, ServerExplanation? Explanation);

/// <summary>How a figure of a server rose during an incident.</summary>
/// <param name="Figure">"CPU" and "memory" are ratios, "latency" is in ms, and "errors" are per second.</param>
/// <param name="Before">Shortly before the incident; null if that was not recorded.</param>
/// <param name="After">After the incident, or now while it is open.</param>
internal sealed record FigureRise(string Server, string Figure, double? Before, double Peak, DateTimeOffset PeakAt, double? After)
{
    public const string Cpu = "CPU", Memory = "memory", Latency = "latency", Errors = "errors";

    /// <summary>The same in words, without the time.</summary>
    public string Summary => Before < Peak
        ? $"{Show.Sentence(Figure)} of {Server} rose from {Format(Before)} to {Format(Peak)}"
        : $"{Show.Sentence(Figure)} of {Server} reached {Format(Peak)}";

    public string Format(double? value) => Figure switch
    {
        Latency => $"{Show.Number(value ?? double.NaN)} ms",
        Errors => $"{Show.Number(value ?? double.NaN)} a second",
        _ => Show.Percent(value ?? double.NaN),
    };
}

/// <summary>An incident with what rose, why, what was done, and whether it helped.</summary>
/// <param name="Rises">The leading one first.</param>
/// <param name="Why">The leading server's causes at its peak; null if none are recorded.</param>
/// <param name="Actions">Plans, changes, restarts and failovers while it lasted, the oldest first.</param>
/// <param name="Helped">Whether it ended soon after an action; null if there was none, or it is too early to say.</param>
/// <param name="Result">The same in words.</param>
internal sealed record IncidentReport(
    Incident Incident, IReadOnlyList<FigureRise> Rises, ServerExplanation? Why, IReadOnlyList<TimelineEvent> Actions, bool? Helped,
    string Result)
{
    /// <summary>The main cause in one line.</summary>
    internal string MainCause => Causes.Select(cause => $"The leading part then was {cause}").Prepend(IncidentText.Cause(Incident))
        .FirstOrDefault(cause => cause.Length > 0) ?? "No further cause is known.";

    /// <summary>The causes in words, each with its size or its share of the CPU.</summary>
    /// <remarks>What a server did while a plan waited is no cause of that wait.</remarks>
    internal IReadOnlyList<string> Causes => Why switch
    {
        null => [],
        _ when Incident.IsAboutPlan => [],
        _ when Incident.Group == CauseGroup.Memory =>
            [.. (Why.Memory?.Causes ?? []).Select(c => $"{MemoryText.Size(c)}: {c.Summary} {MemoryText.Growth(c)}".TrimEnd())],
        _ => [.. Why.Causes.Select(c => c.Share is null ? c.Summary : $"{HeatText.Share(Why, c)}: {c.Summary}")],
    };
}

/// <summary>The recorded past. Times are model time. Safe for concurrent use.</summary>
internal interface ITimeline
{
    /// <param name="server">Null for all.</param>
    Task<TimelineView> ReadAsync(DateTimeOffset from, DateTimeOffset to, string? server, CancellationToken cancellation);

    /// <summary>The busiest first. Empty in a gap.</summary>
    Task<IReadOnlyList<PastServer>> ServersAtAsync(DateTimeOffset at, CancellationToken cancellation);

    /// <summary>Those that overlap the range, the newest first.</summary>
    Task<IReadOnlyList<Incident>> IncidentsAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation);

    Task<IncidentReport?> ReportAsync(long incident, CancellationToken cancellation);
}

/// <summary>The incidents of this moment. Safe for concurrent use.</summary>
internal interface IOpenIncidents
{
    /// <summary>Null until the stored ones are loaded.</summary>
    IReadOnlyList<Incident>? Open { get; }

    IReadOnlyList<LastingCondition> Lasting { get; }

    Task<Outcome> AcknowledgeAsync(long id, string by, string reason, CancellationToken cancellation);
}
