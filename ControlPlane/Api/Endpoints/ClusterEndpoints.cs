using System.ComponentModel.DataAnnotations;
using System.Globalization;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>What the cluster is and how it stands. Everything here is for viewers.</summary>
internal static class ClusterEndpoints
{
    private const int MaxSearch = 200;

    /// <summary>Maps GET cluster, overview, map, nodes, shards, segments and search.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/cluster", (IClusterQueries queries) => queries.Summary()).WithTags("cluster").WithName("GetCluster")
            .WithSummary("Get the cluster summary: status, map epoch, limits, migrations, pending plans and model time")
            .WithDescription("capabilities and controls list what the cluster can measure and do. Unsupported figures are null, and unsupported operations fail with the code \"unsupported\".");
        api.MapGet("/overview", GetOverviewAsync).WithTags("cluster").WithName("GetOverview")
            .WithSummary("Get the overview: imbalance, peaks, load, forecast and required actions")
            .WithDescription("at: a past model time. Returns the measurements and the forecast as of then; \"fleet\" also includes the load measured since.").Produces<Overview>().ProducesValidationProblem();
        api.MapGet("/map", GetMap).WithTags("cluster").WithName("GetMap").WithSummary("Get the current shard map")
            .WithDescription("The ETag changes with the map's epoch and digest. With If-None-Match, an unchanged map returns 304.")
            .Produces<ShardMap>().Produces(StatusCodes.Status304NotModified);
        api.MapGet("/nodes", (int? limit, string? cursor, HttpContext http, IClusterQueries queries) => Paging.Rows("nodes", queries.Nodes(), _ => 0, n => n.Name, limit, cursor, http))
            .WithTags("cluster").WithName("ListNodes").WithSummary("List nodes with their state, utilisation, comfort zone and predicted peak").WithDescription(Paging.ArrayWords)
            .Produces<IReadOnlyList<NodeRow>>().ProducesValidationProblem();
        NodeEndpoints.Map(api);
        api.MapGet("/shards", (int? limit, string? cursor, HttpContext http, IClusterQueries queries) => Paging.Rows("shards", queries.Shards(), s => -s.Id.Value, _ => "", limit, cursor, http))
            .WithTags("cluster").WithName("ListShards").WithSummary("List shards with their replicas, load scores and predicted time of overload").WithDescription(Paging.ArrayWords)
            .Produces<IReadOnlyList<ShardRow>>().ProducesValidationProblem();
        api.MapGet("/shards/{id}", GetShard).WithTags("cluster").WithName("GetShard").WithSummary("Get one shard, as in the list of shards")
            .Produces<ShardRow>().ProducesValidationProblem().ProducesProblem(404);
        api.MapGet("/segments", ListSegments).WithTags("segments").WithName("ListSegments").WithSummary("List segments with their shard, load and load scores").WithDescription(Paging.Words)
            .Produces<Page<SegmentRow>>().ProducesValidationProblem();
        api.MapGet("/segments/{id}", GetSegmentAsync).WithTags("segments").WithName("GetSegment")
            .WithSummary("Get a segment with its last 24 hours, forecast and hot keys").Produces<SegmentDetail>().ProducesProblem(StatusCodes.Status404NotFound);
        api.MapGet("/segments/{id}/score", GetScore).WithTags("segments").WithName("GetSegmentScore")
            .WithSummary("Explain a segment's load score: cost per operation, predicted peak and measured load")
            .Produces<ScoreBreakdown>().ProducesValidationProblem().ProducesProblem(StatusCodes.Status404NotFound);
        api.MapGet("/search", SearchAsync).WithTags("cluster").WithName("Search")
            .WithSummary("Look up a key's slot, segment and shard, or find slots, segments, shards, nodes and plans by name").Produces<IReadOnlyList<SearchHit>>().ProducesValidationProblem();
    }

    private static async Task<IResult> GetOverviewAsync(string? at, IClusterQueries queries, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var now = queries.Summary().Now;
        var moment = check.Time("at", at, now);
        if (moment > now)
        {
            check.Add("at", $"{moment:O} is in the future (model time is {now:O}).");
        }

        return check.Refusal ?? Results.Ok(WithRootedLinks(string.IsNullOrEmpty(at) ? await queries.OverviewAsync(cancellation) : await queries.OverviewAtAsync(moment, cancellation)));
    }

    private static Overview WithRootedLinks(Overview overview) => overview with { Needs = [.. overview.Needs.Select(n => n with { Link = Urls.Rooted(n.Link) })] };

    private static IResult GetMap(HttpContext http, IClusterQueries queries)
    {
        var map = queries.Map();
        return EntityTag.Answer(http, string.Create(CultureInfo.InvariantCulture, $"\"{map.Epoch}-{map.Digest():x16}\""), map);
    }

    private static IResult GetShard(string id, IClusterQueries queries)
    {
        if (!ShardId.TryParse(id, out var shard))
        {
            return Refusals.Invalid("id", $"\"{id}\" is not a shard. Use a form like s-07 or 7.");
        }

        return queries.Shards().FirstOrDefault(row => row.Id == shard) is { } found
            ? Results.Ok(found)
            : Refusals.NotFound($"There is no shard {shard}. GET /api/v1/shards lists them.");
    }

    private static IResult ListSegments(string? shard, int? limit, string? cursor, HttpContext http, ISegmentList segments, ApiOptions options)
    {
        var check = new RequestCheck();
        var paging = Paging.Read(check, "segments", limit, cursor, options.PageRows, options.MaxPageRows);
        var only = default(ShardId);
        if (shard is not null && !ShardId.TryParse(shard, out only))
        {
            check.Add("shard", $"\"{shard}\" is not a shard. Use a form like s-07 or 7.");
        }

        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        // By number, ascending: the page takes the largest order first.
        return Results.Ok(paging.Of("segments", segments.Segments().Where(s => shard is null || s.Shard == only), s => -(long)s.Id.Value, _ => "", http));
    }

    private static async Task<IResult> GetSegmentAsync(string id, IClusterQueries queries, CancellationToken cancellation)
    {
        if (!ushort.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return Refusals.Invalid("id", $"\"{id}\" is not a segment number.");
        }

        return await queries.SegmentAsync(new SegmentId(number), cancellation) is { } segment
            ? Results.Ok(segment)
            : Refusals.NotFound($"There is no segment {number}; the cluster has {queries.Map().SegmentCount}.");
    }

    private static IResult GetScore(string id, IScoreQueries scores)
    {
        if (!ushort.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return Refusals.Invalid("id", $"\"{id}\" is not a segment number.");
        }

        return scores.Breakdown(new SegmentId(number)) is { } breakdown
            ? Results.Ok(breakdown)
            : Refusals.NotFound($"Segment {number} has no load score: it does not exist or has not been measured yet.");
    }

    private static async Task<IResult> SearchAsync([Required] string? q, IClusterQueries queries, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var text = check.Text("q", q, 1, MaxSearch);
        return check.Refusal ?? Results.Ok((await queries.SearchAsync(text, cancellation)).Select(h => h with { Link = Urls.Rooted(h.Link) }).ToList());
    }
}
