using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>
/// Whether the control plane itself serves. The cluster's status has no part in it: a load balancer must not take the console away
/// during an outage.
/// </summary>
internal sealed class Readiness(IntakeWriter history, IHostApplicationLifetime lifetime, DatabaseWatch? database = null)
{
    /// <summary>Why the control plane does not serve; null if it does.</summary>
    public string? NotServing =>
        lifetime.ApplicationStopping.IsCancellationRequested ? "The control plane is stopping."
        : database?.Outage is not null ? DatabaseWatch.Unavailable
        : history.Failure is { } failure ? $"The control plane cannot write its database: {failure} Check the disk of its data folder."
        : null;
}
