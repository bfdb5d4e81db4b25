using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.OpenApi;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Streams a backup.</summary>
internal static class BackupEndpoints
{
    private const string MediaType = "application/octet-stream";

    /// <summary>Time for a client to read the reason of a failure before the connection is reset.</summary>
    private static readonly TimeSpan ResetDelay = TimeSpan.FromSeconds(2);

    /// <summary>Maps POST backups, outside the idempotency filter: that would store the response.</summary>
    public static void Map(IEndpointRouteBuilder routes) => routes.MapGroup("/api/v1/backups").MapPost("", StreamAsync)
        .RequireAuthorization(Roles.Administrator).DisableAntiforgery().AddEndpointFilterFactory(QueryFilter.Of)
        .WithTags("cluster").WithName("CreateBackup").WithSummary("Stream a backup of the keys and the control plane's state")
        .WithDescription("The keys of a Valkey or Redis Cluster are not included. The backup holds secrets. If it fails midway, the "
            + "connection is reset; \"shardconsole restore FILE --check\" verifies a download.")
        .Produces(StatusCodes.Status200OK, contentType: MediaType).ProducesProblem(StatusCodes.Status409Conflict)
        .WithMetadata(new AnswerExample(MediaType, "SCBACKUP…"));

    private static async Task<IResult> StreamAsync(HttpContext http, BackupJob job, IHostApplicationLifetime lifetime)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        var outcome = await job.RunAsync(Caller.Of(http), () => Begin(http.Response), stop.Token);
        if (outcome.Code == BackupJob.Failed)
        {
            // The status was 200. Only a broken connection tells a client like curl that the download failed.
            await Task.Delay(ResetDelay, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            http.Abort();
            return Results.Empty;
        }

        return outcome.Done ? Results.Empty : Refusals.Of(outcome);
    }

    private static Stream Begin(HttpResponse response)
    {
        response.ContentType = MediaType;
        response.Headers.CacheControl = "no-store";
        response.Headers.ContentDisposition = "attachment; filename=shardconsole.backup";

        // Stops nginx from spooling the backup, with its secrets, to disk.
        response.Headers["X-Accel-Buffering"] = "no";
        return response.Body;
    }
}
