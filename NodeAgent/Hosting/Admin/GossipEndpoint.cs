using Microsoft.AspNetCore.Mvc;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Membership.Core;

namespace ShardConsole.NodeAgent.Hosting.Admin;

/// <summary>Serves the status of migrations from gossip, which needs neither a replica of the meta group nor its leader.</summary>
internal static class GossipEndpoint
{
    public static IResult Migrations(IAdminBackend backend, [FromServices] IMembership membership, [FromServices] PayloadAges ages) =>
        backend.Cluster().MetaReplicas is { IsDefault: false } replicas
        && MigrationHearsay.Merge(membership.View, replicas, ages.AgeMs) is { } status
            ? AdminJson.Json(status)
            : Results.Problem(
                "This node has received no gossip from a replica of the meta group yet. Try again, or ask another node.",
                statusCode: StatusCodes.Status503ServiceUnavailable);
}
