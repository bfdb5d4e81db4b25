using System.Globalization;
using ShardConsole.NodeAgent.Coordination.AntiEntropy;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using static ShardConsole.NodeAgent.Hosting.Admin.AdminJson;

namespace ShardConsole.NodeAgent.Hosting.Admin;

/// <summary>The admin port's HTTP face, as <see cref="AdminRoutes"/> names it. Health and metrics are open, everything else needs the cluster key.</summary>
internal static class AdminEndpoints
{
    private static readonly string[] MemberVerbs = ["drain", "retire", "undrain", "leave"];
    private static readonly string[] Verbs = ["cancel", "pause", "resume", "rollback", "finish"];

    /// <summary>Maps all routes; they need <see cref="IAdminBackend"/> and <see cref="ClusterKey"/> as services, and take every <see cref="IMetricsSource"/>.</summary>
    public static void MapAdmin(this IEndpointRouteBuilder routes)
    {
        routes.MapGet(AdminRoutes.Live, () => Results.Text("ok"));
        routes.MapGet(AdminRoutes.Health, Health);
        routes.MapGet(AdminRoutes.Metrics, Metrics);
        var locked = routes.MapGroup("").AddEndpointFilter(RequireKey);
        locked.MapGet(AdminRoutes.State, (IAdminBackend backend) => Json(backend.State()));
        locked.MapGet(AdminRoutes.Cluster, (IAdminBackend backend) => Json(backend.Cluster()));
        locked.MapGet(AdminRoutes.Migrations, Migrations);
        locked.MapGet(GossipedMigrations.Route, GossipEndpoint.Migrations);
        locked.MapPost(AdminRoutes.Migrations, StartAsync);
        locked.MapPost(AdminRoutes.StartMigrations, StartAllAsync);
        locked.MapPost(AdminRoutes.Migrations + "/{id}/{verb}", ChangeAsync);
        locked.MapGet(AdminRoutes.Replicas, (IAdminBackend backend) => Json(backend.Replicas()));
        locked.MapPost(AdminRoutes.Shards + "/{group}/replicas", ReplaceAsync);
        locked.MapPost(AdminRoutes.Shards + "/{shard}/leader", TransferAsync);
        locked.MapPost(AdminRoutes.Shards + "/{shard}/snapshot", SnapshotEndpoint.StreamAsync);
        locked.MapPost(KeySampleRequest.Route, KeySampleEndpoint.SampleAsync);
        locked.MapPost(AdminRoutes.Replicas + "/{id}/cancel", CancelReplicasAsync);
        locked.MapPost(AdminRoutes.Nodes + "/{id}/{verb}", ChangeMemberAsync);
        locked.MapGet(AdminRoutes.Integrity, (IAdminBackend backend) => Json(backend.Integrity()));
        locked.MapPost(AdminRoutes.Checks, CheckAsync);
        locked.MapPost(AdminRoutes.Orphans + "/{segment}/drop", DropOrphanAsync);
        locked.MapPost(AdminRoutes.Halt, HaltAsync);
        locked.MapPut(AdminRoutes.Limits, LimitsAsync);
    }

    /// <summary>Gives refusals without a body an answer in words: above all those of what no route takes. Goes before the routes.</summary>
    public static void UseAdminRefusals(this IApplicationBuilder app) => app.UseStatusCodePages(context =>
    {
        var (request, response) = (context.HttpContext.Request, context.HttpContext.Response);
        var allowed = response.Headers.Allow.ToString();
        var detail = response.StatusCode switch
        {
            StatusCodes.Status404NotFound => $"The admin port has no endpoint {request.Path}.",
            StatusCodes.Status405MethodNotAllowed => $"{request.Method} is not allowed at {request.Path}; allowed: {allowed}.",
            _ => null,
        };
        return Results.Problem(detail, statusCode: response.StatusCode).ExecuteAsync(context.HttpContext);
    });

    private static async ValueTask<object?> RequireKey(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var key = context.HttpContext.RequestServices.GetRequiredService<ClusterKey>();
        return key.Equals(context.HttpContext.Request.Headers[AdminRoutes.KeyHeader].ToString())
            ? await next(context)
            : Results.Problem(
                $"The header {AdminRoutes.KeyHeader} is missing or does not match this cluster's key.", statusCode: StatusCodes.Status401Unauthorized);
    }

    private static IResult Health(IAdminBackend backend) => backend.NotServing is { } reason
        ? Results.Text(reason, statusCode: StatusCodes.Status503ServiceUnavailable)
        : Results.Text("ok");

    private static IResult Metrics(IEnumerable<IMetricsSource> sources) =>
        Results.Text(PrometheusWriter.Write(sources.SelectMany(s => s.Metrics())), PrometheusWriter.ContentType);

    private static IResult Migrations(string? after, IAdminBackend backend)
    {
        var index = 0UL;
        return after is not null && !ulong.TryParse(after, NumberStyles.None, CultureInfo.InvariantCulture, out index)
            ? AdminJson.Invalid("after", $"\"{after}\" is not an index of the meta group's log.")
            : Json(backend.Migrations().Where(m => after is null || !m.Phase.IsEnded() || m.Log[^1].RaftIndex > index));
    }

    private static Task<IResult> StartAsync(HttpContext context, IAdminBackend backend) => ChangeMetaAsync<StartMigration>(
        context, backend, StatusCodes.Status202Accepted,
        request => AdminChecks.Check(request, backend.Cluster().Map.SegmentCount),
        async (request, cancellation) => (await backend.StartAsync([request], cancellation))[0]);

    /// <summary>Each move has its own answer, so that one which is refused holds none of the others back.</summary>
    private static async Task<IResult> StartAllAsync(HttpContext context, IAdminBackend backend)
    {
        var (request, refusal) = await AdminJson.ReadAsync<StartMigrations>(context.Request, AdminJson.MaxBatchBytes);
        return request is null ? refusal!
            : AdminChecks.Check(request, backend.Cluster().Map.SegmentCount) is var (field, problem) ? AdminJson.Invalid(field, problem)
            : backend.RedirectToMetaLeader() is { } leader ? Json(leader, StatusCodes.Status421MisdirectedRequest)
            : Json(new StartedMigrations([.. await backend.StartAsync(request.Moves, context.RequestAborted)]), StatusCodes.Status202Accepted);
    }

    private static async Task<IResult> ChangeAsync(string id, string verb, HttpContext context, IAdminBackend backend)
    {
        if (!Verbs.Contains(verb))
        {
            return Results.Problem($"Unknown migration action \"{verb}\". Use one of {string.Join(", ", Verbs)}.", statusCode: StatusCodes.Status404NotFound);
        }

        if (!ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var migration))
        {
            return AdminJson.Invalid("id", $"\"{id}\" is not a migration number.");
        }

        return await ChangeMetaAsync<ChangeMigration>(
            context, backend, StatusCodes.Status202Accepted, AdminChecks.Check,
            (request, cancellation) => backend.ChangeAsync(migration, verb, request, cancellation));
    }

    private static async Task<IResult> ReplaceAsync(string group, HttpContext context, IAdminBackend backend) => GroupId.TryParse(group, out var id)
        ? await ChangeMetaAsync<ReplaceReplica>(
            context, backend, StatusCodes.Status202Accepted, AdminChecks.Check, (request, cancellation) => backend.ReplaceAsync(id, request, cancellation))
        : AdminJson.Invalid("group", $"\"{group}\" is neither a shard like \"s-07\" nor \"meta\".");

    private static async Task<IResult> TransferAsync(string shard, HttpContext context, IAdminBackend backend) => ShardId.TryParse(shard, out var id)
        ? await ChangeMetaAsync<TransferLeader>(
            context, backend, StatusCodes.Status202Accepted, AdminChecks.Check, (request, cancellation) => backend.TransferAsync(id, request, cancellation))
        : AdminJson.Invalid("shard", $"\"{shard}\" is not a shard like \"s-07\".");

    private static async Task<IResult> CancelReplicasAsync(string id, HttpContext context, IAdminBackend backend) =>
        ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var change)
            ? await ChangeMetaAsync<ChangeMigration>(
                context, backend, StatusCodes.Status202Accepted, AdminChecks.Check, (request, cancellation) => backend.CancelReplicasAsync(change, request, cancellation))
            : AdminJson.Invalid("id", $"\"{id}\" is not a replica change number.");

    private static async Task<IResult> ChangeMemberAsync(string id, string verb, HttpContext context, IAdminBackend backend)
    {
        if (!MemberVerbs.Contains(verb))
        {
            return Results.Problem($"Unknown member action \"{verb}\". Use one of {string.Join(", ", MemberVerbs)}.", statusCode: StatusCodes.Status404NotFound);
        }

        return NodeId.TryParse(id, out var node)
            ? await ChangeMetaAsync<ChangeMigration>(
                context, backend, StatusCodes.Status202Accepted, AdminChecks.Check, (request, cancellation) => backend.ChangeMemberAsync(node, verb, request, cancellation))
            : AdminJson.Invalid("id", $"\"{id}\" is not a node id of 16 hexadecimal digits.");
    }

    /// <summary>Every node compares what it leads, so nothing is redirected: who wants all shards compared asks all nodes.</summary>
    private static async Task<IResult> CheckAsync(HttpContext context, IAdminBackend backend)
    {
        var (request, refusal) = await AdminJson.ReadAsync<StartCheck>(context.Request);
        return request is null ? refusal!
            : AdminChecks.Check(request) is var (field, problem) ? AdminJson.Invalid(field, problem)
            : Json(new CheckAnswer(await backend.CheckAsync(request)), StatusCodes.Status202Accepted);
    }

    private static async Task<IResult> DropOrphanAsync(string segment, HttpContext context, IAdminBackend backend)
    {
        if (!ushort.TryParse(segment, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
        {
            return AdminJson.Invalid("segment", $"\"{segment}\" is not a segment number.");
        }

        var (request, refusal) = await AdminJson.ReadAsync<ChangeMigration>(context.Request);
        return request is null ? refusal!
            : AdminChecks.Check(request) is var (field, problem) ? AdminJson.Invalid(field, problem)
            : ResponseOf(await backend.DropOrphanAsync(new SegmentId(id), request).WaitAsync(context.RequestAborted), id);
    }

    private static IResult ResponseOf(DropOutcome outcome, ushort segment) => outcome switch
    {
        DropOutcome.Dropped => Results.StatusCode(StatusCodes.Status202Accepted),
        DropOutcome.Unconfirmed => Results.Problem(
            $"The copy of segment {segment} was not dropped, because the meta group did not confirm the orphan. Try again.",
            statusCode: StatusCodes.Status503ServiceUnavailable),
        DropOutcome.Unknown => Results.Problem(
            $"The drop of segment {segment} was proposed, but its outcome is unknown. GET {AdminRoutes.Integrity} lists the orphans.",
            statusCode: StatusCodes.Status504GatewayTimeout),
        _ => Results.Problem(
            $"No shard that this node leads has a deletable orphan of segment {segment}. GET {AdminRoutes.Integrity} lists the orphans.",
            statusCode: StatusCodes.Status409Conflict),
    };

    private static Task<IResult> HaltAsync(HttpContext context, IAdminBackend backend) => ChangeMetaAsync<SetHalt>(
        context, backend, StatusCodes.Status200OK, AdminChecks.Check, backend.SetHaltAsync);

    private static Task<IResult> LimitsAsync(HttpContext context, IAdminBackend backend) => ChangeMetaAsync<MigrationLimits>(
        context, backend, StatusCodes.Status200OK, AdminChecks.Check, backend.SetLimitsAsync);

    /// <summary>Reads, checks, and asks the meta group, where this node leads it. A body that is wrong is wrong at every node, so it is judged first.</summary>
    private static async Task<IResult> ChangeMetaAsync<T>(
        HttpContext context, IAdminBackend backend, int accepted, Func<T, (string Field, string Problem)?> check,
        Func<T, CancellationToken, Task<MetaAnswer>> change)
        where T : class
    {
        var (request, refusal) = await AdminJson.ReadAsync<T>(context.Request);
        if (request is null)
        {
            return refusal!;
        }

        if (check(request) is var (field, problem))
        {
            return AdminJson.Invalid(field, problem);
        }

        if (backend.RedirectToMetaLeader() is { } leader)
        {
            return Json(leader, StatusCodes.Status421MisdirectedRequest);
        }

        var answer = await change(request, context.RequestAborted);
        return Json(answer, answer.Accepted ? accepted : StatusCodes.Status409Conflict);
    }
}
