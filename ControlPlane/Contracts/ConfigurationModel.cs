using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts;

[JsonConverter(typeof(JsonStringEnumConverter<ConfigurationAction>))]
internal enum ConfigurationAction
{
    [JsonStringEnumMemberName("add")]
    Add,

    [JsonStringEnumMemberName("change")]
    Change,

    [JsonStringEnumMemberName("remove")]
    Remove,
}

/// <summary>One difference between a configuration file and the stored state.</summary>
/// <param name="Section">"settings", "policies", "windows", "constraints", "servers", "events" or "webhooks".</param>
/// <param name="Name">The name of the setting or the item.</param>
/// <param name="Detail">The old and new values, without secrets.</param>
internal sealed record ConfigurationChange(ConfigurationAction Action, string Section, string Name, string Detail);

/// <summary>The result of applying a configuration file.</summary>
/// <param name="Applied">False after a dry run, and if there was no difference.</param>
internal sealed record ConfigurationResult(bool Applied, IReadOnlyList<ConfigurationChange> Changes)
{
    /// <summary>Stored entries that have no effect now, for example because their server has gone.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>The stored state as a configuration file.</summary>
/// <param name="File">YAML, without secrets.</param>
internal sealed record ConfigurationExport(string File);

/// <summary>A configuration file to apply.</summary>
/// <param name="File">Its YAML text.</param>
/// <param name="Variables">The value of each ${NAME} in it.</param>
/// <param name="Prune">Also removes the items, and resets the settings, that the file does not name.</param>
/// <param name="DryRun">Returns the differences and changes nothing.</param>
/// <param name="Reason">Recorded in the audit log; up to 1000 characters.</param>
internal sealed record ConfigurationBody(
    string? File, IReadOnlyDictionary<string, string>? Variables = null, bool? Prune = null, bool? DryRun = null, string? Reason = null)
    : IBody;

/// <summary>Says why the file of --config is not in force. Safe for concurrent use.</summary>
internal sealed class ConfigurationStatus
{
    private volatile IReadOnlyList<FleetAlert> alerts = [];

    public IReadOnlyList<FleetAlert> Alerts { get => alerts; set => alerts = value; }
}
