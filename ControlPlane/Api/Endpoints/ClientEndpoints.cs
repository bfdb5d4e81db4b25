using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>What each server's clients see.</summary>
internal static class ClientEndpoints
{
    public static void Map(RouteGroupBuilder api) => api.MapGet("/clients", List).WithTags("clients").WithName("ListClientFigures")
        .WithSummary("List each server's commands, latency, errors, evictions, rejected connections and replication lag")
        .WithDescription("minutes: how much of their history to include, 0 (default) to 60.")
        .Produces<IReadOnlyList<ServerClients>>().ProducesValidationProblem();

    private static IResult List(int? minutes, IClusterQueries queries)
    {
        var check = new RequestCheck();
        var span = TimeSpan.FromMinutes(check.Number("minutes", minutes, 0, 0, 60));
        return check.Refusal ?? Results.Ok(queries.Clients(span));
    }
}
