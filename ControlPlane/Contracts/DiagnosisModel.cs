using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What a finding prevents.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<FindingLevel>))]
internal enum FindingLevel
{
    /// <summary>An optional feature is missing, or something could not be checked.</summary>
    [JsonStringEnumMemberName("note")]
    Note,

    /// <summary>Slots can move, but a limit is unknown, so a move could harm the server.</summary>
    [JsonStringEnumMemberName("risk")]
    Risk,

    /// <summary>Slots cannot be moved safely.</summary>
    [JsonStringEnumMemberName("moves")]
    Moves,

    /// <summary>The node's load cannot be measured, or only estimated.</summary>
    [JsonStringEnumMemberName("watching")]
    Watching,

    /// <summary>The node's clients get errors, or would after one more failure.</summary>
    [JsonStringEnumMemberName("clients")]
    Clients,
}

/// <summary>A problem with a node's setup.</summary>
/// <param name="Fix">A command or flag that fixes it; null if there is none.</param>
internal sealed record Finding(FindingLevel Level, string Problem, string? Fix = null)
{
    /// <summary>No setting mends it, only a newer version.</summary>
    public bool NeedsUpgrade { get; init; }
}

/// <summary>The result of checking one node. It is healthy if it has no findings.</summary>
/// <param name="Role">"primary", "replica" or "unknown".</param>
/// <param name="Version">"Valkey 9.1.0"; empty if the node did not answer.</param>
internal sealed record NodeDiagnosis(string Node, string Role, string Version, IReadOnlyList<Finding> Findings);

/// <summary>A problem of the cluster that needs an operator. It lasts as long as its cause.</summary>
internal sealed record FleetAlert(string Title, string Detail, Impact Impact = Impact.None)
{
    /// <summary>Null if it only sums up the problems of nodes, or if its source implies the rule.</summary>
    internal ConditionRule? Rule { get; init; }

    /// <summary>A server's name; empty for the cluster.</summary>
    internal string Subject { get; init; } = "";

    internal Condition As(ConditionRule rule, PageLink? page) => rule.On(Subject, Title, Detail) with { Instance = Title, Page = page };
}

/// <summary>A hot key as the server itself measured it.</summary>
/// <param name="ShareOfNode">Of the time that the node spent in commands, 0..1.</param>
/// <param name="ShareOfSegment">Of its segment's load, 0..1; an estimate.</param>
/// <param name="At">Real time.</param>
internal sealed record ServerHotKey(
    string Key, int Slot, int Segment, string Node, double ShareOfNode, double ShareOfSegment, DateTimeOffset At);

/// <summary>The limits of a MONITOR window, which apply to each primary.</summary>
internal sealed record MonitorLimits(int Seconds, int MaxBytes)
{
    public const int MostSeconds = 30;
    public const int MostBytes = 64 << 20;

    public static readonly MonitorLimits Default = new(5, 8 << 20);

    /// <summary>Validates the limits. Returns the error, or null.</summary>
    public string? Problem() =>
        Seconds is < 1 or > MostSeconds ? $"seconds: {Seconds} is outside 1..{MostSeconds}."
        : MaxBytes is < 1024 or > MostBytes ? $"maxBytes: {MaxBytes} is outside 1024..{MostBytes}."
        : null;
}

/// <summary>What a MONITOR window is expected to cost a primary at its present load.</summary>
/// <param name="CpuNow">Ratio of the node's capacity.</param>
/// <param name="CpuLeast">The same during the window, at best.</param>
/// <param name="CpuMost">The same at worst. Above 1, clients wait.</param>
/// <param name="Seconds">How long the window lasts before it reaches one of its limits.</param>
internal sealed record MonitorCost(string Node, double CommandsPerSecond, double CpuNow, double CpuLeast, double CpuMost, double Seconds);

/// <summary>What a MONITOR window captured on a primary.</summary>
/// <param name="Error">Why it failed; null if it did not.</param>
internal sealed record MonitorResult(string Node, int Requests, long Bytes, string? Error);
