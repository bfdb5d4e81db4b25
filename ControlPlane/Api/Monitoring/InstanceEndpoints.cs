using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>The instances of the control plane.</summary>
internal static class InstanceEndpoints
{
    /// <summary>Maps GET cluster/instances.</summary>
    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/cluster/instances", (IInstanceQueries instances) => instances.Current()).WithTags("cluster").WithName("GetInstances")
            .WithSummary("List the control plane's instances, and which of them is active");
}
