using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Incidents;

/// <summary>A condition that has lasted and is not silenced, as the metric shows it.</summary>
/// <param name="Severity">Null if it opens no incident.</param>
internal sealed record LastingCondition(string Kind, string Subject, string Instance, Impact Impact, IncidentSeverity? Severity);
