using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>The cluster's own record of predicted and real overloads.</summary>
internal static class OverloadRecordEndpoints
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/forecasts/overloads", Get).WithTags("forecasts").WithName("GetOverloadRecord")
            .WithSummary("Get how many predicted overloads came, and how many real ones were foreseen")
            .WithDescription("It covers the nodes' CPU in up to 28 days. A prevented overload is judged under the old placement.")
            .Produces<OverloadTally>().ProducesProblem(StatusCodes.Status404NotFound);

    private static IResult Get(IOverloadRecord record) =>
        record.Tally is { } tally ? Results.Ok(tally) : Refusals.NotFound("The cluster has not reported any load yet.");
}
