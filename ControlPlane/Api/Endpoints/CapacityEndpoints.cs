using System.Globalization;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>How many primaries the cluster needs.</summary>
internal static class CapacityEndpoints
{
    public static void Map(RouteGroupBuilder api) => api.MapGet("/capacity", GetAsync).WithTags("capacity").WithName("GetCapacity")
        .WithSummary("Get the primaries needed for each hour of the next day, and for each day of the next weeks")
        .WithDescription("Changes nothing. factor: multiplies the traffic, 0.01 to 100. day: limits the factor to one day, as 2026-03-06 "
            + "in the forecast's time zone.")
        .Produces<CapacityReport>().ProducesValidationProblem().ProducesProblem(503);

    private static async Task<IResult> GetAsync(double? factor, string? day, ICapacityQueries capacity, CancellationToken cancellation)
    {
        var (check, date) = (new RequestCheck(), day?.Length == "2026-03-06".Length ? Urls.Day(day) : null);
        if (factor is not (null or (>= CapacityWhatIf.MinFactor and <= CapacityWhatIf.MaxFactor)))
        {
            check.Add("factor", string.Create(CultureInfo.InvariantCulture, $"{factor} is outside 0.01..100."));
        }

        if (day is not null && (date is null || factor is null))
        {
            check.Add("day", date is null ? $"\"{day}\" is not a date such as 2026-03-06." : "It needs a factor, such as factor=2.");
        }

        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        if (await capacity.ReportAsync(factor is { } times ? new CapacityWhatIf(times, date) : null, cancellation) is not { } report)
        {
            return Refusals.Of(new Outcome("unavailable", "The cluster has not reported any load yet. Try again in a few seconds."));
        }

        return date is { } asked && !report.Covers.Contains(asked)
            ? Refusals.Invalid("day", $"{day} is outside {report.Covers[0]:O}..{report.Covers[^1]:O}, the days that the history supports.")
            : Results.Ok(report);
    }
}
