using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Manual moves, which become ordinary plans.</summary>
internal static class MoveEndpoints
{
    private const int MaxReason = 1000;

    /// <param name="plans">The routes under /plans that need an operator.</param>
    public static void Map(RouteGroupBuilder plans)
    {
        plans.MapPost("/move", ProposeAsync).WithName("ProposeMove")
            .WithSummary("Propose a plan that moves segments, slots, keys or hash tags to a target")
            .WithDescription("Nothing moves until a person approves the plan. A move that is unsafe for the data gets 409.")
            .Produces<MoveProposal>(StatusCodes.Status201Created).ProducesValidationProblem().ProducesProblem(409).ProducesProblem(503);
        plans.MapPost("/move/preview", PreviewAsync).WithName("PreviewMove")
            .WithSummary("Check a manual move and predict its effect, without proposing a plan")
            .Produces<MoveProposal>().ProducesValidationProblem().ProducesProblem(409).ProducesProblem(503);
    }

    private static Task<IResult> ProposeAsync(MoveBody body, HttpContext http, IPlanBench bench, CancellationToken cancellation) =>
        RespondAsync(body, request => bench.MoveAsync(request, Caller.ActorOf(http), cancellation));

    private static Task<IResult> PreviewAsync(MoveBody body, IPlanBench bench, CancellationToken cancellation) =>
        RespondAsync(body, request => bench.PreviewMoveAsync(request, cancellation));

    private static async Task<IResult> RespondAsync(MoveBody body, Func<MoveRequest, Task<MoveResult>> plan)
    {
        var check = new RequestCheck();
        var request = new MoveRequest
        {
            Segments = body.Segments ?? [],
            Slots = body.Slots ?? [],
            Keys = body.Keys ?? [],
            Tags = body.Tags ?? [],
            To = body.To ?? MoveRequest.Best,
            Pin = body.Pin ?? false,
            Reason = check.Text("reason", body.Reason, 0, MaxReason),
        };
        return check.Refusal ?? await plan(request) switch
        {
            { Proposal: { Id: { } id } proposed } => Results.Created($"/api/v1/plans/{id}", proposed),
            { Proposal: { } preview } => Results.Ok(preview),
            var refused => Refusals.Of(refused.Outcome),
        };
    }
}
