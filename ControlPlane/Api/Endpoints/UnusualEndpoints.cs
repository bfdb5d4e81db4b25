using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>The stretches of history that the forecaster sets aside.</summary>
internal static class UnusualEndpoints
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/forecasts/unusual", ListAsync).WithTags("forecasts").WithName("GetUnusualStretches")
            .WithSummary("List the stretches of history that are set aside")
            .WithDescription(
                $"{SegmentScope.Words} The stretches are those of the scope's total CPU load, the newest first. reason: Burst, Dip, "
                + "Missing, Marked or Kept. ratio: the load over that of comparable days. To set a stretch aside, POST /events with a "
                + "rule such as \"ignore 2026-03-01 18:00\". To declare one part of the pattern, use \"keep 2026-03-01 18:00\". "
                + "DELETE /events/{eventId} removes either mark.")
            .Produces<IReadOnlyList<UnusualView>>().ProducesProblem(StatusCodes.Status404NotFound);

    private static async Task<IResult> ListAsync(
        string? scope, IUnusualQueries unusual, IClusterQueries queries, CancellationToken cancellation) =>
        SegmentScope.Of(scope, queries) is { } segments
            ? Results.Ok(await unusual.ListAsync(string.IsNullOrWhiteSpace(scope) ? null : segments, cancellation))
            : Refusals.NotFound(SegmentScope.Unknown(scope));
}
