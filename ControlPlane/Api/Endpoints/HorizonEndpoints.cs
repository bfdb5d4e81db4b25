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
        api.MapGet("/forecasts/horizons", HorizonsAsync).WithTags("forecasts").WithName("GetForecastHorizons").WithSummary("How good forecasts were at every horizon, and what is in them")
            .WithDescription($"metric: cpu, or one of those that are learnt beside it (--forecast-metrics). {SegmentScope.Words} segment: the same for one number. skill: the one of an hour ahead, as the console tells it. Per horizon: error, skill against repeating yesterday, weight and own skill of each model, coverage of the 50, 80 and 90 % bands. "
                + "With it: seasons seen, values refused (negative or infinite), gaps. cycles: detected periods other than the day and the week. Null: not known yet.")
            .Produces<HorizonReport>().ProducesValidationProblem().ProducesProblem(StatusCodes.Status404NotFound);

    private static async Task<IResult> HorizonsAsync(string? metric, string? scope, int? segment, IHorizonQueries horizons, IClusterQueries queries, CancellationToken cancellation)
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
            await horizons.HorizonsAsync(LoadMetric.Cpu, null, cancellation) is null ? "There is no forecast yet; POST /api/v1/forecasts makes one once there is history."
            : what != LoadMetric.Cpu && await horizons.HorizonsAsync(what, null, cancellation) is null ? $"{metric} is not learnt by itself; it follows CPU. --forecast-metrics names those that are."
            : asked is null ? SegmentScope.Unknown(scope) : $"\"{scope}\" has no segment that is forecast.");
    }
}
