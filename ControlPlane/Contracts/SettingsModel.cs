using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Who asks: the name for the audit, and the person behind it. A key acts for the person who made it, so that nobody is two people.</summary>
/// <param name="Name">"ann", "ann (key deploy)", "planner".</param>
/// <param name="Person">"ann".</param>
internal readonly record struct Actor(string Name, string Person)
{
    /// <summary>A person, or a part of the control plane, that acts itself.</summary>
    public static implicit operator Actor(string name) => new(name, name);

    /// <summary>A key as the audit calls it: keys of two people may have the same name.</summary>
    public static string OfKey(string person, string key) => $"{person} (key {key})";

    /// <inheritdoc/>
    public override string ToString() => Name;
}

/// <summary>When a plan needs two-person approval.</summary>
/// <remarks>Persisted as words, append-only.</remarks>
internal enum FourEyes
{
    /// <summary>Never.</summary>
    Off,

    /// <summary>For every plan.</summary>
    Always,

    /// <summary>For plans above a number of moves or bytes.</summary>
    Large,
}

/// <summary>The two-person approval rule before a user relaxed it.</summary>
/// <remarks>Persisted as JSON, append-only.</remarks>
/// <param name="By">The user who relaxed it.</param>
internal sealed record LoosenedFourEyes(string By, FourEyes When, int AboveMoves, long AboveBytes);

/// <summary>The type of a window.</summary>
/// <remarks>Persisted as words, append-only.</remarks>
internal enum WindowKind
{
    /// <summary>"Next window" schedules into it, and policies may be bound to it.</summary>
    Maintenance,

    /// <summary>Nothing begins in it: no plan, no move, no policy.</summary>
    Freeze,
}

/// <summary>A weekly recurring time window. If its end is not after its start, it ends on the next day.</summary>
/// <param name="Name">1..64 characters, unique.</param>
/// <param name="Days">Days on which it starts; empty: every day.</param>
/// <param name="From">Start in local time, such as "22:00".</param>
/// <param name="To">End, exclusive. If equal to the start, the window lasts a whole day.</param>
/// <param name="TimeZone">IANA name, "Europe/Berlin".</param>
/// <param name="FirstDay">The first day on which it may start; null: no limit.</param>
/// <param name="LastDay">The last day on which it may start; null: no limit.</param>
internal sealed record WindowRule(
    string Name, WindowKind Kind, [Optional, DefaultParameterValue(true)] bool Enabled, IReadOnlyList<DayOfWeek> Days, TimeOnly From, TimeOnly To, string TimeZone, DateOnly? FirstDay = null, DateOnly? LastDay = null);

/// <summary>A placement rule that every plan must follow.</summary>
/// <param name="Name">1..64 characters, unique. Plans cite it in their reasons.</param>
/// <param name="Kind">Pin, apart and together apply to segments, and exclude applies to nodes.</param>
/// <param name="Enabled">Whether the constraint applies.</param>
/// <param name="Segments">At least one for pin, at least two for apart and together, and at most 1024.</param>
/// <param name="Nodes">The nodes of an exclude constraint as they were written: names, addresses or ids. At least one.</param>
/// <param name="Why">The reason, up to 500 characters.</param>
internal sealed record ConstraintRule(string Name, ConstraintKind Kind, [Optional, DefaultParameterValue(true)] bool Enabled, IReadOnlyList<int> Segments, IReadOnlyList<string> Nodes, string Why = "")
{
    /// <summary>Hash tags such as "{tenant-3}". Each counts as the segment that holds its slot.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>The id of each of the nodes, which the constraint follows when a name changes. Maintained by the server.</summary>
    public IReadOnlyList<NodeBinding> Bindings { get; init; } = [];

    /// <summary>The node to which a name is bound; null until that node was seen.</summary>
    public NodeId? IdOf(string name) => Bindings.FirstOrDefault(binding => binding?.Name == name)?.Id;
}

/// <summary>The node that a name in a constraint stands for.</summary>
/// <param name="Name">An entry of the constraint's nodes.</param>
internal sealed record NodeBinding(string Name, NodeId Id);

/// <summary>The settings that an administrator can change at runtime. Times are model time.</summary>
/// <remarks>Persisted as JSON, append-only.</remarks>
internal sealed record SettingsValues
{
    public double ThresholdMillicores { get; init; }

    public double ComfortZone { get; init; }

    public double Quantile { get; init; }

    public double HorizonHours { get; init; }

    public int PlanMaxMoves { get; init; }

    public long PlanMaxBytes { get; init; }

    public double MinGainMinutes { get; init; }

    public double Hysteresis { get; init; }

    public double CoolDownMinutes { get; init; }

    public double ReturnCoolDownMinutes { get; init; }

    public double ForecastTolerance { get; init; }

    public string ForecastModel { get; init; } = Experts.Auto;

    public bool PlanAfterForecast { get; init; }

    public bool AutoApply { get; init; }

    public bool Steering { get; init; }

    public FourEyes FourEyes { get; init; }

    public int FourEyesAboveMoves { get; init; }

    public long FourEyesAboveBytes { get; init; }

    /// <summary>The previous two-person approval rule, which applies to the user who relaxed it until another administrator confirms the change; otherwise null. Maintained by the server.</summary>
    public LoosenedFourEyes? LoosenedFourEyes { get; init; }

    public int MovesPerNode { get; init; }

    public double BackOffP99Ms { get; init; }

    public double ExpireMinutes { get; init; }

    public int MinPrimaries { get; init; } = 3;

    public int MaxPrimaries { get; init; } = 32;

    public bool ScaleIn { get; init; }

    public double ServerHourPrice { get; init; }

    public int MonitorEveryMinutes { get; init; }

    public IReadOnlyList<ServerRule> Servers { get; init; } = [];

    public IReadOnlyList<WindowRule> Windows { get; init; } = [];

    public IReadOnlyList<AutoApplyPolicy> Policies { get; init; } = [];

    public IReadOnlyList<ConstraintRule> Constraints { get; init; } = [];
}

/// <summary>The description of a setting. Windows, policies and constraints have none.</summary>
/// <param name="Name">The setting's field name, in camelCase.</param>
/// <param name="Group">"Forecast", "Planning", "Approval", "Rollout", "Scaling", "Servers".</param>
/// <param name="Kind">"number", "whole", "bytes", "ratio", "switch" or "word".</param>
/// <param name="Words">The allowed values of a "word".</param>
/// <param name="Default">The value from appsettings, environment and flags, as text.</param>
/// <param name="Effect">What the setting does.</param>
/// <param name="ChangedHere">Whether the saved value differs from the default.</param>
internal sealed record SettingField(
    string Name, string Group, string Label, string Unit, string Kind, double Min, double Max, IReadOnlyList<string> Words, string Default, string Effect, bool ChangedHere)
{
    /// <summary>What the value in force was derived from; null if it is set or a fixed default.</summary>
    public string? DerivedFrom { get; init; }
}

/// <summary>The current settings.</summary>
/// <param name="Version">0 until the first change.</param>
/// <param name="Etag">Send it in If-Match to change the settings.</param>
internal sealed record SettingsView(long Version, string Etag, DateTimeOffset? At, string By, string Reason, SettingsValues Values, IReadOnlyList<SettingField> Fields, string ForecastZone = "UTC");

/// <summary>The preview of a settings change.</summary>
/// <param name="Problems">Validation errors by field. The settings can be saved only if it is empty.</param>
/// <param name="Changes">"thresholdMillicores: 250 → 200".</param>
/// <param name="Effects">The effects, based on the current forecast and on past plans.</param>
internal sealed record SettingsPreview(IReadOnlyDictionary<string, string[]> Problems, IReadOnlyList<string> Changes, IReadOnlyList<string> Effects);

/// <summary>A saved version of the settings.</summary>
/// <param name="Undoes">The version that this one undoes; otherwise null.</param>
internal sealed record SettingsVersion(long Version, DateTimeOffset At, string By, string Reason, IReadOnlyList<string> Changes, long? Undoes, SettingsValues Values);

/// <summary>The settings and their versions.</summary>
internal interface ISettingsDesk
{
    /// <summary>The settings in force.</summary>
    SettingsView Current();

    /// <summary>What <paramref name="values"/> would change; changes nothing.</summary>
    Task<SettingsPreview> PreviewAsync(SettingsValues values, CancellationToken cancellation);

    /// <summary>Puts the values in force as a new version; refused with "invalid", or "changed" where <paramref name="etag"/> is no longer the newest. Id is the version.</summary>
    Task<Outcome> SaveAsync(SettingsValues values, string? etag, Actor by, string reason, CancellationToken cancellation);

    /// <summary>Versions, the newest first.</summary>
    Task<IReadOnlyList<SettingsVersion>> VersionsAsync(CancellationToken cancellation);

    /// <summary>Takes one version's change back: a new version in which what that one changed is as before it. "conflict" where a later version changed the same again.</summary>
    Task<Outcome> UndoAsync(long version, string? etag, Actor by, string reason, CancellationToken cancellation);

    /// <summary>How a policy would have decided on the plans of the last <paramref name="days"/> model days.</summary>
    Task<PolicyDryRun> DryRunAsync(AutoApplyPolicy policy, int days, CancellationToken cancellation);
}

/// <summary>How a policy would have decided on past plans.</summary>
internal sealed record PolicyDryRun(int Plans, int WouldApprove, IReadOnlyList<string> Verdicts);
