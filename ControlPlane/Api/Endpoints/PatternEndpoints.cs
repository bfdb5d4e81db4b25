using System.ComponentModel.DataAnnotations;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>How segments are used together, and their hot keys.</summary>
internal static class PatternEndpoints
{
    private const int MaxLimit = 10_000;
    private const string Words = $"segment: filter by segment. limit: default 100, at most 10000. {Paging.Words} Rows are sorted by weight, so a row can move between pages.";

    /// <summary>Maps GET patterns and what is below it.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var patterns = api.MapGroup("/patterns").WithTags("patterns");
        patterns.MapGet("", (IPatternQueries queries) => queries.Summary()).WithName("GetPatterns").WithSummary("Get a summary of the sampled requests and detected access patterns");
        patterns.MapGet("/clumps", (int? segment, int? limit, string? cursor, HttpContext http, IPatternQueries queries, IHistoryReader history) =>
                Paged(segment, limit, cursor, http, history, s => queries.ClumpViews().Where(c => s is not { } one || c.Segments.Any(m => m.Value == one)).ToList()))
            .WithName("ListClumps").WithSummary("List co-access groups, heaviest first").WithDescription(Words).Produces<Page<ClumpView>>().ProducesValidationProblem();
        patterns.MapGet("/chains", (int? segment, int? limit, string? cursor, HttpContext http, IPatternQueries queries, IHistoryReader history) => Paged(segment, limit, cursor, http, history, queries.ChainViews))
            .WithName("ListChains").WithSummary("List sequences of two to four segments that are accessed in order, most frequent first").WithDescription(Words).Produces<Page<ChainView>>().ProducesValidationProblem();
        patterns.MapGet("/links", (int? segment, int? limit, string? cursor, HttpContext http, IPatternQueries queries, IHistoryReader history) => Paged(segment, limit, cursor, http, history, queries.LinkViews))
            .WithName("ListLinks").WithSummary("List pairs of segments that are accessed together more often than by chance, heaviest first").WithDescription(Words).Produces<Page<LinkView>>().ProducesValidationProblem();
        patterns.MapGet("/seasons", SeasonsAsync).WithName("GetSeasons").WithSummary("Get the request rate by hour of day and day of week, over the last four weeks")
            .WithDescription("zone: an IANA time zone, default UTC.").Produces<SeasonView>().ProducesValidationProblem();
        patterns.MapGet("/transitions", Transitions).WithName("ListTransitions").WithSummary("List the segments accessed next on the same connection, most frequent first")
            .WithDescription($"segment: required. limit: default 100, at most 10000. {Paging.Words}").Produces<Page<TransitionView>>().ProducesValidationProblem();
        patterns.MapGet("/hot-keys", (int? segment, int? limit, string? cursor, HttpContext http, IPatternQueries queries, IClusterQueries cluster, IHistoryReader history) =>
                Paged(segment, limit, cursor, http, history, s => queries.HotKeys(s, MaxLimit), cluster.Summary().HotKeysUnknown))
            .WithName("ListHotKeys").WithSummary("List hot keys with the error bounds of their counts")
            .WithDescription($"Keys measured by a server come first, with their node and without counts. \"unknown\" says why no server reports any. {Words}").Produces<Page<HotKeyView>>().ProducesValidationProblem();
    }

    /// <summary>Daily and weekly seasonality of the request rate.</summary>
    /// <param name="Zone">The time zone.</param>
    /// <param name="Days">Days that were measured.</param>
    /// <param name="HourOfWeek">Mean requests per second, 168 values from Monday 00:00; null without data.</param>
    /// <param name="Daily">Share of the variance within a day that the hour explains, 0..1; null with less than two days.</param>
    /// <param name="Weekly">Share that the day of the week explains beyond that; null with less than two weeks.</param>
    internal sealed record SeasonView(string Zone, double Days, IReadOnlyList<double> HourOfWeek, double Daily, double Weekly);

    private static async Task<IResult> SeasonsAsync(string? zone, ISeasonQueries seasons, IClusterQueries queries, CancellationToken cancellation)
    {
        if (!TimeZones.TryFind(zone ?? "UTC", out var found))
        {
            return Refusals.Invalid("zone", $"\"{zone}\" {TimeZones.NotFound}");
        }

        var profile = await seasons.SeasonsAsync(queries.Summary().Now, found, cancellation);
        return Results.Ok(new SeasonView(found.Id, profile.Days, profile.HourOfWeek, profile.Daily, profile.Weekly));
    }

    private static IResult Transitions(
        [Required] int? segment, int? limit, string? cursor, HttpContext http, IPatternQueries queries,
        IHistoryReader history)
    {
        var check = new RequestCheck();
        if (segment is null)
        {
            check.Add("segment", "A value is required.");
        }

        return check.Refusal ?? Paged(segment, limit, cursor, http, history, s => queries.Transitions(s!.Value));
    }

    private static IResult Paged<T>(int? segment, int? limit, string? cursor, HttpContext http, IHistoryReader history, Func<int?, IReadOnlyList<T>> read, string? unknown = null)
        where T : notnull
    {
        var check = new RequestCheck();
        check.Number("segment", segment, 0, 0, Math.Max(0, history.SegmentCount - 1));
        var paging = Paging.ReadByPlace(check, limit, cursor, 100, MaxLimit);
        return check.Refusal ?? Results.Ok(paging.ByPlace(read(segment), http) with { Unknown = unknown });
    }
}
