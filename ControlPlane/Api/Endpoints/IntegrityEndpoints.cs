using System.Globalization;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Whether every copy is the same: comparisons of replicas, what differed and was repaired, orphans.</summary>
internal static class IntegrityEndpoints
{
    private const int MaxReason = 1000;

    /// <summary>Maps integrity.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var read = api.MapGroup("/integrity").WithTags("integrity");
        var change = api.MapGroup("/integrity").WithTags("integrity");
        read.MapGet("", (IIntegrityQueries queries) => queries.Integrity()).WithName("GetIntegrity")
            .WithSummary("Get each shard's last and next consistency check, differences, repairs, orphans and map mismatches")
            .Produces<IntegrityView>().ProducesProblem(409);
        read.MapGet("/comparisons", List).WithName("ListComparisons").WithSummary("List finished consistency checks, newest first")
            .WithDescription("shard: filter by shard. Returns up to 500 checks that this control plane has seen. " + Paging.Words).Produces<Page<ComparisonRow>>().ProducesValidationProblem()
            .ProducesProblem(409);
        change.MapPost("/comparisons", CompareAsync).RequireAuthorization(Roles.Operator).WithName("CompareReplicas").WithSummary("Start a consistency check of one shard or of all shards")
            .WithDescription("Data is read only where digests differ. The response's id lists the shards; GET /integrity shows when they have finished.")
            .Produces<Outcome>(StatusCodes.Status202Accepted).ProducesValidationProblem().ProducesProblem(404).ProducesProblem(503);
        change.MapPost("/orphans/{id}/drop", DropAsync).RequireAuthorization(Roles.Administrator).WithName("DropOrphan").WithSummary("Permanently delete an orphaned copy of a segment")
            .WithDescription("The shard confirms with the meta group first, and deletes only a copy in state Importing or Retained that belongs to no migration.")
            .Produces<Outcome>(StatusCodes.Status202Accepted).ProducesValidationProblem().ProducesProblem(409).ProducesProblem(503);
    }

    private static IResult List(string? shard, int? limit, string? cursor, HttpContext http, IIntegrityQueries queries, ApiOptions options)
    {
        var check = new RequestCheck();
        var paging = Paging.Read(check, "comparisons", limit, cursor, options.PageRows, options.MaxPageRows);
        var only = Shard(shard, check);
        return check.Refusal ?? Results.Ok(paging.Of("comparisons", queries.Comparisons().Where(c => only is null || c.Shard == only), c => c.EndedAt.UtcTicks, c => c.Shard.ToString(), http));
    }

    private static async Task<IResult> CompareAsync(CompareBody body, HttpContext http, IIntegrityQueries queries, IIntegrityDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 0, MaxReason);
        var shard = Shard(body.Shard, check);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        if (shard is { } one && queries.Integrity().Shards.All(s => s.Shard != one))
        {
            return Refusals.NotFound($"There is no shard {one}; GET /shards lists them.");
        }

        var outcome = await desk.CompareAsync(shard, Caller.Of(http), reason, cancellation);
        return outcome.Done ? Results.Accepted("/api/v1/integrity", outcome) : Refusals.Of(outcome);
    }

    private static async Task<IResult> DropAsync(string id, ReasonBody body, HttpContext http, IIntegrityDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        if (!ushort.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var segment))
        {
            check.Add("id", $"\"{id}\" is not a segment number.");
        }

        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var outcome = await desk.DropOrphanAsync(new SegmentId(segment), Caller.Of(http), reason, cancellation);
        return outcome.Done ? Results.Accepted("/api/v1/integrity", outcome) : Refusals.Of(outcome);
    }

    private static ShardId? Shard(string? text, RequestCheck check)
    {
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        if (ShardId.TryParse(text, out var shard))
        {
            return shard;
        }

        check.Add("shard", $"\"{text}\" is not a shard. Use a form like s-07 or 7.");
        return null;
    }
}
