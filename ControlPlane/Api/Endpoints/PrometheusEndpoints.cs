using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>The import from Prometheus. It needs an administrator, because the control plane calls the given URL.</summary>
internal static class PrometheusEndpoints
{
    public static void Map(RouteGroupBuilder api) => api.MapPost("/query-logs/prometheus", ImportAsync).WithTags("query-logs")
        .RequireAuthorization(Roles.Administrator).WithName("ImportPrometheus").WithSummary("Import the history of redis_exporter")
        .WithDescription(
            "It replaces an earlier import from Prometheus. dryRun=true shows which series become which shard, and keeps nothing.")
        .Produces<PrometheusPreview>().ProducesValidationProblem().ProducesProblem(409);

    private static async Task<IResult> ImportAsync(
        PrometheusSource body, bool? dryRun, HttpContext http, IHistoryLoader desk, CancellationToken cancellation)
    {
        var (outcome, preview) = await desk.ImportAsync(body, dryRun ?? false, Caller.Of(http), cancellation);
        return preview is null ? Refusals.Of(outcome) : Results.Ok(preview);
    }
}
