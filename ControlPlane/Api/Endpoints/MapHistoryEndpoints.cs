using System.Globalization;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Who owned each segment and who led each shard in the past.</summary>
internal static class MapHistoryEndpoints
{
    private const string ListName = "map-changes";

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/map/history", GetPastMap).WithTags("cluster").WithName("GetPastMap")
            .WithSummary("Get the owners of segments and the leaders of shards at a past time")
            .WithDescription("at: model time, as ISO 8601 or Unix seconds; default: now.")
            .Produces<PastMap>().ProducesValidationProblem();
        api.MapGet("/map/changes", ListChanges).WithTags("cluster").WithName("ListMapChanges")
            .WithSummary("List the observed moves and leader changes, newest first")
            .WithDescription(
                "Includes failovers and other tools' moves. from, to: model time; default: all. segment: only the moves of this segment. "
                + $"shard: only the changes of this shard. {Paging.Words}")
            .Produces<Page<MapChangeRow>>().ProducesValidationProblem();
    }

    private static IResult GetPastMap(string? at, [FromServices] IMapHistory maps, IClusterQueries queries)
    {
        var (check, now) = (new RequestCheck(), queries.Summary().Now);
        var time = check.Time("at", at, now);
        if (time > now)
        {
            check.Add("at", $"{time:O} is in the future. Use a time up to {now:O}.");
        }

        var timeline = maps.Timeline;
        var map = timeline.At(time);
        return check.Refusal ?? Results.Ok(new PastMap(time, timeline.IsAssumed(time, time), timeline.Start, map.Owners, map.Shards));
    }

    private static IResult ListChanges(
        string? from, string? to, int? segment, string? shard, int? limit, string? cursor, HttpContext http,
        [FromServices] IMapHistory maps, ApiOptions options)
    {
        var (check, timeline) = (new RequestCheck(), maps.Timeline);
        var paging = Paging.Read(check, ListName, limit, cursor, options.PageRows, options.MaxPageRows);
        var (start, end) = (check.Time("from", from, DateTimeOffset.MinValue), check.Time("to", to, DateTimeOffset.MaxValue));
        var onlySegment = new SegmentId((ushort)check.Number("segment", segment, 0, 0, timeline.Latest.Owners.Length - 1));
        var onlyShard = default(ShardId);
        if (shard is not null && !ShardId.TryParse(shard, out onlyShard))
        {
            check.Add("shard", $"\"{shard}\" is not a shard. Use a form like s-07 or 7.");
        }

        if (start >= end)
        {
            check.Add("from", $"{start:O} is not before {end:O}.");
        }

        var rows = timeline.Versions.Where(version => version.At >= start && version.At < end).SelectMany(version => version.Changes
            .Where(c => segment is null || c.Segments.Contains(onlySegment))
            .Where(c => shard is null || c.From == onlyShard || c.To == onlyShard)
            .Select(c => new MapChangeRow(
                version.At, version.UnobservedSince, c.Kind, c.From, c.To, c.FromNode, c.ToNode, c.Segments, c.Slots.ToString(), c.Plan)));
        return check.Refusal ?? Results.Ok(paging.Of(ListName, rows, row => row.At.ToUnixTimeMilliseconds(), KeyOf, http));
    }

    // Unique among the changes of one time.
    private static string KeyOf(MapChangeRow row) =>
        string.Create(CultureInfo.InvariantCulture, $"{row.From.Value}-{row.To.Value}-{row.Segments.FirstOrDefault().Value}");

    /// <summary>The shard map at a past time.</summary>
    /// <param name="Assumed">The cluster was not observed then. This is the last map that was seen before, or else the first one.</param>
    /// <param name="RecordedSince">When the record begins; null if nothing is recorded.</param>
    /// <param name="Owners">The shard of each segment.</param>
    internal sealed record PastMap(
        DateTimeOffset At, bool Assumed, DateTimeOffset? RecordedSince, IReadOnlyList<ShardId> Owners,
        IReadOnlyList<ShardPlacement> Shards);

    /// <summary>Slots that moved between two shards, or a new leader of one shard.</summary>
    /// <param name="At">When it was observed, in model time.</param>
    /// <param name="UnobservedSince">If set, it happened at some time after this, while the cluster was not observed.</param>
    /// <param name="FromNode">The leader of the source, or the former leader.</param>
    /// <param name="Slots">As in CLUSTER NODES: "16-31 40". Empty for a leader change.</param>
    /// <param name="Plan">The id of the plan that asked for it; null for failovers, leader balancing and other tools' own moves.</param>
    internal sealed record MapChangeRow(
        DateTimeOffset At, DateTimeOffset? UnobservedSince, MapChangeKind Kind, ShardId From, ShardId To, string FromNode, string ToNode,
        IReadOnlyList<SegmentId> Segments, string Slots, string? Plan);
}
