using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Balancing;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Plans that even out CPU and memory.</summary>
internal static class RebalanceEndpoints
{
    private const int MaxReason = 1000;

    /// <param name="plans">The routes under /plans that need an operator.</param>
    public static void Map(RouteGroupBuilder plans)
    {
        plans.MapPost("/rebalance", ProposeAsync).WithName("ProposeRebalance")
            .WithSummary("Propose a plan that evens out CPU and memory")
            .WithDescription("Nothing moves until a person approves the plan. If there is no plan, the status is 200 and the id is null.")
            .Produces<BalanceProposal>(StatusCodes.Status201Created).Produces<BalanceProposal>()
            .ProducesValidationProblem().ProducesProblem(409).ProducesProblem(503);
        plans.MapPost("/rebalance/preview", PreviewAsync).WithName("PreviewRebalance")
            .WithSummary("Show what evening out CPU and memory would do, without proposing a plan")
            .Produces<BalanceProposal>().ProducesValidationProblem().ProducesProblem(409).ProducesProblem(503);
    }

    private static Task<IResult> ProposeAsync(RebalanceBody body, HttpContext http, IPlanBench bench, CancellationToken cancellation) =>
        RespondAsync(body, resources => bench.RebalanceAsync(resources, Caller.ActorOf(http), body.Reason ?? "", cancellation));

    private static Task<IResult> PreviewAsync(RebalanceBody body, IPlanBench bench, CancellationToken cancellation) =>
        RespondAsync(body, resources => bench.PreviewRebalanceAsync(resources, cancellation));

    private static async Task<IResult> RespondAsync(RebalanceBody body, Func<BalancedResource[], Task<BalanceResponse>> plan)
    {
        var check = new RequestCheck();
        var all = Enum.GetValues<BalancedResource>();
        check.Text("reason", body.Reason, 0, MaxReason);
        if (body.By?.Except(all).Any() == true)
        {
            check.Add("by", "The resources are cpu and memory.");
        }

        return check.Refusal ?? await plan(body.By is [_, ..] ? [.. all.Intersect(body.By)] : all) switch
        {
            { Proposal: { Id: { } id } proposed } => Results.Created($"/api/v1/plans/{id}", proposed),
            { Proposal: { } unsaved } => Results.Ok(unsaved),
            var refused => Refusals.Of(refused.Outcome),
        };
    }
}
