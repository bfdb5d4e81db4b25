using System.Globalization;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.OpenApi;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>The calendar of events and the proposals for it.</summary>
internal static class EventEndpoints
{
    private const string Words = "rule: \"once 2026-03-01 18:00\", \"daily 09:00\", \"weekly friday 18:00\", \"monthly 1 00:00\" or \"monthly last 20:00\", in the zone's local time (default UTC). "
        + "scope: \"all\" (default), \"segments 3,7-9\" or \"keys {sale}*\". factor: load multiplier, 0.01 to 100; if omitted, it is learnt from past occurrences.";

    /// <summary>Maps events and their proposals.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var events = api.MapGroup("/events").WithTags("events");
        events.MapGet("", async (int? limit, string? cursor, HttpContext http, IEventDesk desk, IClusterQueries queries, CancellationToken cancellation) =>
                Paging.Rows("events", await desk.ListAsync(queries.Summary().Now, cancellation), e => -e.Id, _ => "", limit, cursor, http))
            .WithName("ListEvents").WithSummary("List events with their next occurrences and current factor").WithDescription(Paging.ArrayWords)
            .Produces<IReadOnlyList<EventView>>().ProducesValidationProblem();
        events.MapGet("/{id:long}", GetAsync).WithName("GetEvent").WithSummary("Get an event").Produces<EventView>().ProducesProblem(404);
        events.MapPost("", AddAsync).RequireAuthorization(Roles.Operator).WithName("AddEvent").WithSummary("Add an event to the calendar").WithDescription(Words)
            .Produces<Outcome>(StatusCodes.Status201Created).ProducesValidationProblem().ProducesProblem(409);
        events.MapPost("/import", ImportAsync).RequireAuthorization(Roles.Operator).WithName("ImportEvents").WithSummary("Import the events of a file, all or none")
            .WithDescription("iCalendar, or CSV with name,scope,rule,minutes,factor,zone, as a multipart file or as the whole body. zone and factor apply to events that name none. "
                + $"Events that the calendar already has are skipped. Recurrences that no rule expresses are added as single events for {EventImport.ExpandedDays} days.")
            .Produces<EventImportView>().ProducesValidationProblem().ProducesProblem(409).WithMetadata(new FileUpload());
        events.MapPut("/{id:long}", ChangeAsync).RequireAuthorization(Roles.Operator).WithName("ChangeEvent").WithSummary("Replaces an event").WithDescription(Words)
            .Produces<Outcome>().ProducesValidationProblem().ProducesProblem(404);
        events.MapDelete("/{id:long}", async (long id, HttpContext http, IEventDesk desk, CancellationToken cancellation) => Answer(await desk.RemoveAsync(id, Caller.Of(http), cancellation)))
            .RequireAuthorization(Roles.Operator).WithName("RemoveEvent").WithSummary("Delete an event").Produces<Outcome>().ProducesProblem(404);
        events.MapGet("/proposals", async (int? limit, string? cursor, HttpContext http, IEventDesk desk, CancellationToken cancellation) =>
                Paging.Rows("proposals", await desk.ProposalsAsync(cancellation), p => p.Id, _ => "", limit, cursor, http))
            .WithName("ListEventProposals").WithSummary("List detected recurring spikes, newest first").WithDescription(Paging.ArrayWords)
            .Produces<IReadOnlyList<EventProposalView>>().ProducesValidationProblem();
        events.MapPost("/proposals/{id:long}/accept", async (long id, HttpContext http, IEventDesk desk, CancellationToken cancellation) => Answer(await desk.AcceptAsync(id, Caller.Of(http), cancellation)))
            .RequireAuthorization(Roles.Operator).WithName("AcceptEventProposal").WithSummary("Add a proposed event to the calendar").Produces<Outcome>().ProducesProblem(404).ProducesProblem(409);
        events.MapPost("/proposals/{id:long}/dismiss", async (long id, HttpContext http, IEventDesk desk, CancellationToken cancellation) => Answer(await desk.DismissAsync(id, Caller.Of(http), cancellation)))
            .RequireAuthorization(Roles.Operator).WithName("DismissEventProposal").WithSummary("Dismisses a proposed event permanently").Produces<Outcome>().ProducesProblem(404).ProducesProblem(409);
    }

    private static IResult Answer(Outcome outcome) => outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);

    private static async Task<IResult> GetAsync(long id, IEventDesk desk, IClusterQueries queries, CancellationToken cancellation) =>
        (await desk.ListAsync(queries.Summary().Now, cancellation)).FirstOrDefault(e => e.Id == id) is { } found
            ? Results.Ok(found) : Refusals.NotFound(string.Create(CultureInfo.InvariantCulture, $"There is no event {id}."));

    private static async Task<IResult> AddAsync(EventBody body, HttpContext http, IEventDesk desk, CancellationToken cancellation)
    {
        var (input, refusal) = Read(body);
        if (input is null)
        {
            return refusal!;
        }

        var outcome = await desk.AddAsync(input, Caller.Of(http), cancellation);
        return outcome.Done ? Results.Created($"/api/v1/events/{outcome.Id}", outcome) : Refusals.Of(outcome);
    }

    private static async Task<IResult> ImportAsync(string? zone, double? factor, HttpContext http, IEventDesk desk, IClusterQueries queries, CancellationToken cancellation)
    {
        if (EventImport.Problem(zone ??= "UTC", factor) is var (field, error))
        {
            return Refusals.Invalid(field, error);
        }

        return await FileBody.ReadAsync(http, TakeAsync, cancellation);

        async Task<IResult> TakeAsync(FileBody file)
        {
            try
            {
                var (content, now) = (await EventImport.ReceiveAsync(file.Content, cancellation), queries.Summary().Now);
                var found = EventImport.Read(content, zone, factor, await desk.ListAsync(now, cancellation), now, cancellation);
                var outcome = await desk.AddAllAsync(found.Events, Caller.Of(http), cancellation);
                return outcome.Done ? Results.Ok(new EventImportView(outcome.Detail, found.Events.Count, found.Warnings))
                    : outcome.Code == "invalid" ? Refusals.Invalid("file", outcome.Detail) : Refusals.Of(outcome);
            }
            catch (InputException e)
            {
                return Refusals.Invalid("file", e.Message);
            }
        }
    }

    private static async Task<IResult> ChangeAsync(long id, EventBody body, HttpContext http, IEventDesk desk, CancellationToken cancellation)
    {
        var (input, refusal) = Read(body);
        return input is null ? refusal! : Answer(await desk.ChangeAsync(id, input, Caller.Of(http), cancellation));
    }

    private static (EventInput? Input, IResult? Refusal) Read(EventBody body)
    {
        var check = new RequestCheck();
        var name = check.Text("name", body.Name, 1, 100);
        var rule = check.Text("rule", body.Rule, 1, 100);
        if (body.Minutes is null)
        {
            check.Add("minutes", "It is required.");
        }

        if (check.Refusal is { } refusal)
        {
            return (null, refusal);
        }

        // A null that is written out is read as "no number".
        double? factor = body.Factor is { } given && !double.IsNaN(given) ? given : null;
        return (new EventInput(name, rule, body.Minutes!.Value, body.Zone ?? "UTC", body.Scope ?? "all", factor), null);
    }
}
