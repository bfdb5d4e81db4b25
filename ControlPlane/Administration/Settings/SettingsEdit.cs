using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>New settings for <see cref="SettingsStore.EditAsync"/>.</summary>
internal sealed record SettingsEdit(SettingsValues Values)
{
    /// <summary>The version that this one takes back.</summary>
    public long? Undoes { get; init; }

    /// <summary>Whether the threshold is stored even if it equals the default; null keeps that as it is.</summary>
    public bool? StoresThreshold { get; init; }

    /// <summary>The audit entries of the other rows that are saved with the settings.</summary>
    public IReadOnlyList<AuditEntry> Others { get; init; } = [];
}
