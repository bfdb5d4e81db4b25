using System.ComponentModel.DataAnnotations;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Operations;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Backtests of the cluster's own history. They change nothing.</summary>
internal static class BacktestEndpoints
{
    private const int DefaultDays = 3;
    private const int DefaultEvery = 60;

    /// <summary>Maps GET, POST and DELETE forecasts/backtest.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var backtest = api.MapGroup("/forecasts/backtest").WithTags("forecasts");
        backtest.MapGet("", async (IBacktestDesk desk, CancellationToken cancellation) => Results.Ok(await desk.ViewAsync(cancellation))).WithName("GetBacktest")
            .WithSummary("Get the latest backtest and the progress of a running one")
            .WithDescription("leads: the results 5 min, 1 h, 8 h and 24 h ahead. mase: the error relative to the previous-day baseline.").Produces<BacktestView>();
        backtest.MapPost("", Start).RequireAuthorization(Roles.Operator).WithName("StartBacktest").WithSummary("Start a rolling-origin backtest on the cluster's history")
            .WithDescription("metric: cpu (default), reads, writes, bytesIn or bytesOut. days: the period to test, 1..14, default 3. every: minutes between forecast origins, default 60.")
            .Produces<Outcome>(StatusCodes.Status202Accepted).ProducesValidationProblem().ProducesProblem(409);
        backtest.MapDelete("", Cancel).RequireAuthorization(Roles.Operator).WithName("CancelBacktest").WithSummary("Cancel the running backtest").Produces<Outcome>().ProducesProblem(409);
    }

    private static IResult Start(
        [EnumDataType(typeof(LoadMetric)), DeniedValues("keys", "dataBytes", "followerCpu")] string? metric, int? days, int? every,
        HttpContext http, IBacktestDesk desk)
    {
        var check = new RequestCheck();
        var what = check.Word("metric", metric, LoadMetric.Cpu);
        if (what is LoadMetric.Keys or LoadMetric.DataBytes or LoadMetric.FollowerCpu)
        {
            check.Add("metric", $"\"{metric}\" has no forecast of its own. Use cpu, reads, writes, bytesIn or bytesOut.");
        }

        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var outcome = desk.Start(what, days ?? DefaultDays, every ?? DefaultEvery, Caller.ActorOf(http));
        return outcome.Done ? Results.Accepted("/api/v1/forecasts/backtest", outcome with { Operation = OperationDesk.PathOf(ClusterOperations.Backtest) }) : Refusals.Of(outcome);
    }

    private static IResult Cancel(IBacktestDesk desk)
    {
        var outcome = desk.Cancel();
        return outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
    }
}
