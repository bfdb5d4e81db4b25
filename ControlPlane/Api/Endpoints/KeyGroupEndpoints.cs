using System.ComponentModel.DataAnnotations;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Load and memory by hash tag, key prefix and slot.</summary>
internal static class KeyGroupEndpoints
{
    private const int DefaultRows = 100, MaxRows = 10_000;
    private const string Common = $"order: load (default) or memory. \"unknown\" says why key names are missing. {Paging.Words}";

    private enum Order
    {
        Load,
        Memory,
    }

    public static void Map(RouteGroupBuilder api)
    {
        var groups = api.MapGroup("/key-groups").WithTags("key-groups");
        groups.MapGet("", ListGroups).WithName("ListKeyGroups").WithSummary("List hash tags and key prefixes with their load and memory")
            .WithDescription($"kind: tag or prefix; default: both. {Common}").Produces<Page<KeyGroup>>().ProducesValidationProblem();
        groups.MapGet("/slots", ListSlots).WithName("ListHotSlots").WithSummary("List the hottest or the largest slots with their keys")
            .WithDescription(Common).Produces<Page<HotSlot>>().ProducesValidationProblem();
    }

    private static IResult ListGroups(
        [AllowedValues(KeyGroup.Tag, KeyGroup.Prefix)] string? kind, [EnumDataType(typeof(Order))] string? order, int? limit,
        string? cursor, HttpContext http, IClusterQueries queries)
    {
        var check = new RequestCheck();
        if (kind is not (null or KeyGroup.Tag or KeyGroup.Prefix))
        {
            check.Add("kind", $"\"{kind}\" is not a kind of group. Use tag or prefix.");
        }

        return Paged(check, order, limit, cursor, http, queries, (report, byMemory) =>
            report.Groups.Where(group => kind is null || group.Kind == kind).OrderByDescending(group => byMemory ? group.Bytes : 0));
    }

    private static IResult ListSlots(
        [EnumDataType(typeof(Order))] string? order, int? limit, string? cursor, HttpContext http, IClusterQueries queries) =>
        Paged(new RequestCheck(), order, limit, cursor, http, queries, (report, byMemory) => byMemory ? report.Largest : report.HotSlots);

    private static IResult Paged<T>(
        RequestCheck check, string? order, int? limit, string? cursor, HttpContext http, IClusterQueries queries,
        Func<KeyGroupReport, bool, IEnumerable<T>> rows)
        where T : notnull
    {
        var byMemory = check.Word("order", order, Order.Load) == Order.Memory;
        var (paging, report) = (Paging.ReadByPlace(check, limit, cursor, DefaultRows, MaxRows), queries.KeyGroups());
        return check.Refusal ?? Results.Ok(paging.ByPlace<T>([.. rows(report, byMemory)], http) with { Unknown = report.Unknown });
    }
}
