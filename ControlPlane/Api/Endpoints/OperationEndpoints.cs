using System.ComponentModel.DataAnnotations;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Operations;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>What takes long: forecasts, plans, replays, imports, drains, changes of replicas, backtests.</summary>
internal static class OperationEndpoints
{
    private const string Name = "operations";
    private static readonly string[] Kinds = ["forecast", "plan", "what-if", "import", "drain", "replicas", "backtest"];

    /// <summary>Maps operations.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var operations = api.MapGroup("/operations").WithTags("operations");
        operations.MapGet("", List).WithName("ListOperations").WithSummary("List long-running operations with their progress, newest first").WithDescription(Paging.Words)
            .Produces<Page<OperationView>>().ProducesValidationProblem();
        operations.MapGet("/{id}", (string id, OperationDesk desk) => desk.Find(id) is { } found ? Results.Ok(found) : Missing(id)).WithName("GetOperation")
            .WithSummary("Get an operation's state, progress and result path").Produces<OperationView>().ProducesProblem(404);
        var change = operations.MapGroup("").RequireAuthorization(Roles.Operator);
        change.MapDelete("/{id}", CancelAsync).WithName("DeleteOperation").WithSummary("Cancel a queued or running operation").Produces<Outcome>().ProducesProblem(404).ProducesProblem(409);
        change.MapPost("/{id}/cancel", CancelAsync).WithName("CancelOperation").WithSummary("Cancel a queued or running operation (for clients that cannot send DELETE)").Produces<Outcome>().ProducesProblem(404).ProducesProblem(409);
    }

    private static IResult List(
        [AllowedValues("forecast", "plan", "what-if", "import", "drain", "replicas", "backtest")] string? kind, int? limit,
        string? cursor, HttpContext http, OperationDesk desk, ApiOptions options)
    {
        var check = new RequestCheck();
        var paging = Paging.Read(check, Name, limit, cursor, options.PageRows, options.MaxPageRows);
        if (!string.IsNullOrEmpty(kind) && !Kinds.Contains(kind))
        {
            check.Add("kind", $"\"{kind}\" is not one of {string.Join(", ", Kinds)}.");
        }

        return check.Refusal ?? Results.Ok(paging.Of(Name, desk.List().Where(o => string.IsNullOrEmpty(kind) || o.Kind == kind), o => o.At.UtcTicks, o => o.Id, http));
    }

    private static async Task<IResult> CancelAsync(string id, HttpContext http, OperationDesk desk, CancellationToken cancellation)
    {
        var outcome = await desk.CancelAsync(id, Caller.Of(http), cancellation);
        return outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
    }

    private static IResult Missing(string id) => Refusals.NotFound($"There is no operation {id}. Finished operations are retained for a limited time.");
}
