using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>One node, and the causes of its load.</summary>
internal static class NodeEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/nodes/{name}", Get).WithTags("cluster").WithName("GetNode").WithSummary("Get one node, as in the list of nodes")
            .WithDescription("name: its name or id, as in GET /nodes.").Produces<NodeRow>().ProducesProblem(404);
        api.MapGet("/nodes/{name}/causes", ExplainAsync).WithTags("cluster").WithName("ExplainNode")
            .WithSummary("Rank what a node's CPU is spent on, each cause with its share and its remedy")
            .WithDescription("name: as in GET /nodes, such as 10.0.0.1:6379; or a shard, such as s-07, for its leader or primary. "
                + "It sends nothing to the cluster. at: a past model time, for the leading causes that were recorded then.")
            .Produces<ServerExplanation>().ProducesValidationProblem().ProducesProblem(404);
    }

    private static IResult Get(string name, IClusterQueries queries) =>
        queries.Nodes().FirstOrDefault(node => node.Name == name || node.Id.ToString() == name) is { } found
            ? Results.Ok(found)
            : NoSuchNode(name);

    private static async Task<IResult> ExplainAsync(
        string name, string? at, IClusterQueries queries, [FromServices] ITimeline timeline, [FromServices] IMapHistory maps,
        CancellationToken cancellation)
    {
        if (string.IsNullOrEmpty(at))
        {
            return ExplainNow(name, queries);
        }

        var (check, cluster) = (new RequestCheck(), queries.Summary());
        var time = check.Time("at", at, cluster.Now);
        if (time > cluster.Now)
        {
            check.Add("at", $"{time:u} is in the future. Use a time up to {cluster.Now:u}.");
        }

        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var servers = await timeline.ServersAtAsync(time, cancellation);
        if (servers.Count == 0)
        {
            return Refusals.NotFound($"No server was recorded at {time:u}. The timeline shows such gaps.");
        }

        var node = cluster.Terms.Explain(name)?.Node ?? LeaderAt(name, time, maps) ?? name;
        return servers.FirstOrDefault(server => server.Figures.Server == node)?.Explanation is { } past
            ? Results.Ok(past)
            : Refusals.NotFound($"No causes of {name} are stored for {time:u}. The timeline shows whether it was up then.");
    }

    private static IResult ExplainNow(string name, IClusterQueries queries)
    {
        var explain = queries.Summary().Terms.Explain;
        if (explain(name) is { } ofNode)
        {
            return Results.Ok(ofNode);
        }

        if (ShardOf(name) is not { } id)
        {
            return NoSuchNode(name);
        }

        if (queries.Shards().FirstOrDefault(row => row.Id == id) is not { } shard)
        {
            return Refusals.NotFound($"There is no shard {id}. GET /api/v1/shards lists them.");
        }

        return queries.Nodes().FirstOrDefault(node => node.Id == shard.Leader) is { } leader && explain(leader.Name) is { } ofLeader
            ? Results.Ok(ofLeader)
            : Refusals.NotFound($"No node serves {id} now. Name one of its nodes, or a past time.");
    }

    private static string? LeaderAt(string name, DateTimeOffset time, IMapHistory maps) =>
        ShardOf(name) is { } id ? maps.Timeline.At(time).Shards.FirstOrDefault(shard => shard.Id == id)?.LeaderName : null;

    // A bare number could be a port or a slot.
    private static ShardId? ShardOf(string name) =>
        name.StartsWith("s-", StringComparison.Ordinal) && ShardId.TryParse(name, out var id) ? id : null;

    private static IResult NoSuchNode(string name) =>
        Refusals.NotFound($"There is no node {name}. \"shardconsole nodes\" and GET /api/v1/nodes list their names.");
}
