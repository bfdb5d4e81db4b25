using System.ComponentModel.DataAnnotations;
using System.Globalization;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Quality of the forecast by horizon.</summary>
internal static class HorizonEndpoints
{
    /// <summary>Maps GET forecasts/horizons.</summary>
    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/forecasts/horizons", HorizonsAsync).WithTags("forecasts").WithName("GetForecastHorizons").WithSummary("Get forecast accuracy and ensemble weights per horizon")
            .WithDescription($"metric: cpu, or one of --forecast-metrics. {SegmentScope.Words} segment: a segment number, instead of "
                + "scope. skill: the forecast skill one hour ahead. Each horizon has its error, its skill against the previous-day "
                + "baseline, each model's weight and skill, and the coverage of the 50, 80 and 90 % intervals. The report also counts "
                + "seasons seen, rejected values (negative or infinite) and gaps, and lists detected cycles other than the day and the week. Null means not known yet.")
            .Produces<HorizonReport>().ProducesValidationProblem().ProducesProblem(StatusCodes.Status404NotFound);

    private static async Task<IResult> HorizonsAsync(
        [EnumDataType(typeof(LoadMetric))] string? metric, string? scope, int? segment, IHorizonQueries horizons,
        IClusterQueries queries, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var what = check.Word("metric", metric, LoadMetric.Cpu);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        scope ??= segment?.ToString(CultureInfo.InvariantCulture);
        var asked = SegmentScope.Of(scope, queries);
        if (asked is not null && await horizons.HorizonsAsync(what, scope is null ? null : asked, cancellation) is { } report)
        {
            return Results.Ok(report);
        }

        return Refusals.NotFound(
            await horizons.HorizonsAsync(LoadMetric.Cpu, null, cancellation) is null ? "There is no forecast yet. Once there is load history, POST /api/v1/forecasts creates one."
            : what != LoadMetric.Cpu && await horizons.HorizonsAsync(what, null, cancellation) is null ? $"{metric} is derived from the CPU forecast. Add it to --forecast-metrics to forecast it separately."
            : asked is null ? SegmentScope.Unknown(scope) : $"No segment of \"{scope}\" has a forecast.");
    }
}
