using System.ComponentModel.DataAnnotations;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Running migrations, their limits and the halt. The cluster decides: what it refuses is answered with its own code.</summary>
internal static class MigrationEndpoints
{
    private const int MaxReason = 1000;

    /// <summary>Maps migrations, limits and halt.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var read = api.MapGroup("").WithTags("migrations");
        var change = api.MapGroup("").WithTags("migrations").RequireAuthorization(Roles.Operator);
        read.MapGet("/migrations", List).WithName("ListMigrations").WithSummary("List migrations with their phase, progress, rate and remaining time, newest first")
            .WithDescription("state: running, finished, cancelled, rolled-back, failed (either of those two) or all. plan: a plan id or its prefix. find: part of a segment, shard or node name. " + Paging.Words).Produces<Page<MigrationRow>>().ProducesValidationProblem();
        read.MapGet("/migrations/rates", (IClusterQueries queries) => queries.MoveRates()).WithName("ListMoveRates")
            .WithSummary("Get the total copy rate and client latency of the last ten minutes, oldest first");
        read.MapGet("/migrations/{id}", Get).WithName("GetMigration").WithSummary("Get a migration with its log").Produces<MigrationRow>().ProducesProblem(404);
        Action(MoveChange.Cancel, "CancelMigration", "cancel", "Cancel a migration that has not committed");
        Action(MoveChange.Pause, "PauseMigration", "pause", "Pause a migration before its cut-over, without affecting clients");
        Action(MoveChange.Resume, "ResumeMigration", "resume", "Resume a paused migration");
        Action(MoveChange.Rollback, "RollBackMigration", "rollback", "Roll back a migration within its rollback window, keeping all writes; returns the id of the reverse migration");
        Action(MoveChange.Finish, "FinishMigration", "finish", "End the rollback window now and delete the source's copy");
        read.MapGet("/limits", Limits).WithName("GetLimits").WithSummary("Get the cluster-wide migration limits").WithDescription("The response has an ETag.").Produces<MigrationLimits>()
            .Produces(StatusCodes.Status304NotModified);
        change.MapPatch("/limits", SetLimitsAsync).WithName("SetLimits").WithSummary("Update migration limits; omitted fields are unchanged")
            .WithDescription("With If-Match, the request fails with 412 if the limits have changed.").Produces<MigrationLimits>().ProducesValidationProblem().ProducesProblem(503);
        read.MapGet("/halt", (IClusterQueries queries) => Now(queries.Summary())).WithName("GetHalt").WithSummary("Get whether rebalancing is paused, and by whom");
        change.MapPost("/halt", HaltAsync).WithName("Halt").WithSummary("Pause rebalancing: hold all migrations in the cluster").Produces<HaltState>().ProducesValidationProblem().ProducesProblem(503);
        change.MapDelete("/halt", ResumeAsync).WithName("Resume").WithSummary("Resume rebalancing with the previous settings").Produces<HaltState>().ProducesProblem(503);

        void Action(MoveChange what, string name, string verb, string summary) => change
            .MapPost($"/migrations/{{id}}/{verb}", (string id, ReasonBody body, HttpContext http, IClusterQueries queries, IRolloutDesk desk, CancellationToken cancellation) =>
                ChangeAsync(what, id, body, http, queries, desk, cancellation))
            .WithName(name).WithSummary(summary).Produces<Outcome>().ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409);
    }

    /// <summary>Whether rebalancing is paused, and by whom.</summary>
    internal sealed record HaltState(bool Halted, string By);

    private static string TagOf(MigrationLimits limits) => EntityTag.Of("limits", limits);

    private static IResult Limits(HttpContext http, IClusterQueries queries)
    {
        var limits = queries.Summary().Limits;
        return EntityTag.Answer(http, TagOf(limits), limits);
    }

    private static HaltState Now(ClusterSummary summary) => new(summary.Halted, summary.HaltedBy);

    private static IResult List(
        [AllowedValues("running", "finished", "cancelled", "rolled-back", "failed", "all")] string? state, string? plan, string? find,
        int? limit, string? cursor, HttpContext http, IClusterQueries queries, ApiOptions options)
    {
        var check = new RequestCheck();
        var paging = Paging.Read(check, "migrations", limit, cursor, options.PageRows, options.MaxPageRows);
        if (state is not (null or "" or "all" or "running" or "finished" or "failed" or "cancelled" or "rolled-back"))
        {
            check.Add("state", $"\"{state}\" is not one of running, finished, cancelled, rolled-back, failed, all.");
        }

        var names = queries.Nodes().ToDictionary(n => n.Id, n => n.Name);
        return check.Refusal ?? Results.Ok(paging.Of(
            "migrations", queries.Migrations().Where(m => m.IsIn(state) && (plan is null || m.PlanId.StartsWith(plan, StringComparison.Ordinal)) && m.IsOf(find, n => names.GetValueOrDefault(n, ""))), m => (long)m.Status.Id, _ => "", http));
    }

    private static IResult Get(string id, IClusterQueries queries)
    {
        if (!ulong.TryParse(id, out var number))
        {
            return Refusals.Invalid("id", $"\"{id}\" is not a migration number.");
        }

        return queries.Migrations().FirstOrDefault(m => m.Status.Id == number) is { } row ? Results.Ok(row) : NoMigration(number);
    }

    private static async Task<IResult> ChangeAsync(
        MoveChange change, string id, ReasonBody body, HttpContext http, IClusterQueries queries, IRolloutDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        if (!ulong.TryParse(id, out var number))
        {
            check.Add("id", $"\"{id}\" is not a migration number.");
        }

        return check.Refusal is { } refusal ? refusal
            : queries.Migrations().All(m => m.Status.Id != number) ? NoMigration(number)
            : Answer(await desk.ChangeAsync(number, change, Caller.Of(http), reason, cancellation));
    }

    private static async Task<IResult> SetLimitsAsync(LimitsBody body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IRolloutDesk desk, CancellationToken cancellation)
    {
        var seen = EntityTag.Quoted(ifMatch);
        MigrationLimits? limits = null;
        var outcome = await desk.SetLimitsAsync(
            old => limits = seen is not null && !EntityTag.Names(seen, TagOf(old)) ? null : new MigrationLimits(
                body.MaxConcurrentMoves ?? old.MaxConcurrentMoves, body.NodeBytesPerSecond ?? old.NodeBytesPerSecond, body.ClusterBytesPerSecond ?? old.ClusterBytesPerSecond,
                body.ClientP99GuardMicros ?? old.ClientP99GuardMicros, body.RetainSeconds ?? old.RetainSeconds, body.CutOverLimitMs ?? old.CutOverLimitMs,
                body.MaxNodeMoves ?? old.MaxNodeMoves, body.BatchSegments ?? old.BatchSegments, body.CutOverAttempts ?? old.CutOverAttempts),
            Caller.Of(http), cancellation);
        return outcome.Done ? EntityTag.Answer(http, TagOf(limits!), limits) : Refusals.Of(outcome);
    }

    private static async Task<IResult> HaltAsync([FromBody] ReasonBody? body, HttpContext http, IRolloutDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body?.Reason, 1, MaxReason);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var by = Caller.Of(http);
        var outcome = await desk.SetHaltAsync(true, by, reason, cancellation);
        return outcome.Done ? Results.Ok(new HaltState(true, by)) : Refusals.Of(outcome);
    }

    private static async Task<IResult> ResumeAsync(string? reason, HttpContext http, IRolloutDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var why = check.Text("reason", reason, 0, MaxReason);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var outcome = await desk.SetHaltAsync(false, Caller.Of(http), why, cancellation);
        return outcome.Done ? Results.Ok(new HaltState(false, "")) : Refusals.Of(outcome);
    }

    private static IResult NoMigration(ulong id) => Refusals.NotFound($"There is no migration {id}. Finished migrations are retained for a limited time.");

    private static IResult Answer(Outcome outcome) => outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
}
