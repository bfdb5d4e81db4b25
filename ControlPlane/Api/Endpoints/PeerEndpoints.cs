using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>This cluster beside its peers.</summary>
internal static class PeerEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/cluster/brief", (IClusterDirectory directory) => directory.Own()).WithTags("cluster").WithName("GetClusterBrief")
            .WithSummary("Get what peers show of this cluster: status, next overload, waiting plans and primaries");
        api.MapGet("/clusters", (IClusterDirectory directory) => directory.All()).WithTags("cluster").WithName("ListClusters")
            .WithSummary("List this cluster and those of --peers, the worst first")
            .WithDescription("Peers are polled every 5 s. The request never waits for one.");
    }
}
