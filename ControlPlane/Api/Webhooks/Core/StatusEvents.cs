using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Health.Core;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>The event for a change of the cluster's status.</summary>
internal static class StatusEvents
{
    /// <summary>Its subject is the new status, for receivers that route by it.</summary>
    public static WebhookEvent Of(ClusterHealth health, DateTimeOffset now) => new(
        WebhookKinds.ClusterStatus, now, $"The cluster is {(health.Status == ClusterStatus.Ok ? "healthy" : Show.Word(health.Status))}",
        health.Status == ClusterStatus.Ok ? ClusterHealth.Recovered : $"{health.Reason} {health.Remedy}".TrimEnd(),
        "system", Show.Word(health.Status), "", Urls.Overview)
    {
        Severity = health.Status switch
        {
            ClusterStatus.Ok => EventSeverity.Info,
            ClusterStatus.Degraded => EventSeverity.Warning,
            _ => EventSeverity.Critical,
        },
    };
}
