using System.ComponentModel.DataAnnotations;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Incidents, silences and the timeline.</summary>
internal static class IncidentEndpoints
{
    private const string Tag = "incidents";

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/incidents", ListAsync).WithTags(Tag).WithName("ListIncidents").WithSummary("List incidents, newest first")
            .WithDescription($"state: open or resolved; default: both. from, to: only those that overlap this model time. {Paging.Words}")
            .Produces<Page<Incident>>().ProducesValidationProblem();
        api.MapGet("/incidents/{id:long}", GetAsync).WithTags(Tag).WithName("GetIncident")
            .WithSummary("Get an incident with what rose, why, what was done and whether it helped")
            .Produces<IncidentReport>().ProducesProblem(404);
        api.MapPost("/incidents/{id:long}/acknowledge", AcknowledgeAsync).RequireAuthorization(Roles.Operator).WithTags(Tag)
            .WithName("AcknowledgeIncident").WithSummary("Acknowledge a loss of data, which resolves its incident")
            .Produces<Outcome>().ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409);
        api.MapGet("/timeline", GetTimelineAsync).WithTags(Tag).WithName("GetTimeline")
            .WithSummary("Get each server's CPU, memory, latency and errors over time, with events and incidents")
            .WithDescription("from, to: model time; default: the last six hours. server: only this one. The range decides the step.")
            .Produces<TimelineView>().ProducesValidationProblem();
        api.MapGet("/silences", ([FromServices] ISilences silences, CancellationToken cancellation) => silences.ListAsync(cancellation))
            .WithTags(Tag).WithName("ListSilences").WithSummary("List the silences that are in force");
        api.MapPost("/silences", SilenceAsync).RequireAuthorization(Roles.Operator).WithTags(Tag).WithName("AddSilence")
            .WithSummary("Silence a server or the cluster for some minutes").Produces<Outcome>().ProducesValidationProblem();
        api.MapDelete("/silences/{id:long}", EndSilenceAsync).RequireAuthorization(Roles.Operator).WithTags(Tag).WithName("EndSilence")
            .WithSummary("End a silence early").Produces<Outcome>().ProducesProblem(404);
    }

    private static async Task<IResult> ListAsync(
        [EnumDataType(typeof(IncidentState))] string? state, string? from, string? to, int? limit, string? cursor,
        HttpContext http, [FromServices] ITimeline timeline, ApiOptions options)
    {
        var check = new RequestCheck();
        var paging = Paging.Read(check, Tag, limit, cursor, options.PageRows, options.MaxPageRows);
        var wanted = check.Word("state", state, IncidentState.Open);
        var (start, end) = (check.Time("from", from, DateTimeOffset.MinValue), check.Time("to", to, DateTimeOffset.MaxValue));
        if (start > end)
        {
            check.Add("from", $"{start:O} is after {end:O}.");
        }

        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var all = await timeline.IncidentsAsync(start, end, http.RequestAborted);
        return Results.Ok(paging.Of(Tag, all.Where(i => string.IsNullOrEmpty(state) || i.State == wanted), i => i.Id, _ => "", http));
    }

    private static async Task<IResult> GetAsync(long id, [FromServices] ITimeline timeline, CancellationToken cancellation) =>
        await timeline.ReportAsync(id, cancellation) is { } report
            ? Results.Ok(report) : Refusals.NotFound($"There is no incident {id}. GET /api/v1/incidents lists them.");

    private static async Task<IResult> AcknowledgeAsync(long id, ReasonBody body, HttpContext http, [FromServices] IOpenIncidents incidents)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, 500);
        return check.Refusal ?? Answer(await incidents.AcknowledgeAsync(id, Caller.Of(http), reason, http.RequestAborted));
    }

    private static async Task<IResult> GetTimelineAsync(
        string? from, string? to, string? server, [FromServices] ITimeline timeline, IClusterQueries queries,
        CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var end = check.Time("to", to, queries.Summary().Now);
        var start = check.Time("from", from, end.AddHours(-6));
        if (start >= end)
        {
            check.Add("from", $"{start:O} is not before {end:O}.");
        }

        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var view = await timeline.ReadAsync(start, end, server, cancellation);
        var isUnknown = server is not null && view.Servers.Count == 0 && queries.Nodes().All(node => node.Name != server);
        return isUnknown ? Refusals.Invalid("server", $"There is no server \"{server}\". GET /api/v1/nodes lists them.") : Results.Ok(view);
    }

    private static async Task<IResult> SilenceAsync(SilenceRequest body, HttpContext http, [FromServices] ISilences silences) =>
        Answer(await silences.AddAsync(body, Caller.Of(http), http.RequestAborted));

    private static async Task<IResult> EndSilenceAsync(long id, HttpContext http, [FromServices] ISilences silences) =>
        Answer(await silences.EndAsync(id, Caller.Of(http), http.RequestAborted));

    private static IResult Answer(Outcome outcome) => outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
}
