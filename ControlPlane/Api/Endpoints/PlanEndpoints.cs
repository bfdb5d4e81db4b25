using System.ComponentModel.DataAnnotations;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Operations;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Plans: looking at them, making one, deciding on one. A decision names the plan by its hash, and with If-Match the state that was looked at.</summary>
internal static class PlanEndpoints
{
    private const int MaxReason = 1000;

    private static readonly Dictionary<string, PlanTiming> Timings = new(StringComparer.OrdinalIgnoreCase)
    {
        ["now"] = PlanTiming.Now, ["at"] = PlanTiming.At, ["window"] = PlanTiming.Window, ["lowest-load"] = PlanTiming.Trough,
    };
    private const string MatchNote = "With If-Match, the request fails with 412 if the plan has changed.";

    /// <summary>Maps GET and POST plans, GET plans/{id}, and the decisions on one.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var plans = api.MapGroup("/plans").WithTags("plans");
        plans.MapGet("", ListAsync).WithName("ListPlans").WithSummary("List plans, newest first")
            .WithDescription("state: a single state (proposed, approved, scheduled, running, done, rejected, stale, expired, halted, failed, nothingToDo) or a group of states (waiting, going, past). " + Paging.Words)
            .Produces<Page<PlanSummary>>().ProducesValidationProblem();
        plans.MapGet("/{id}", GetAsync).WithName("GetPlan").WithSummary("Get a plan with its moves, reasons, rejected moves, effects and history")
            .WithDescription("id: the plan id, or a unique prefix of at least four characters. The response has an ETag.")
            .Produces<PlanDetail>().Produces(StatusCodes.Status304NotModified).ProducesProblem(404);
        plans.MapGet("/{id}/slots", SlotsAsync).WithName("GetPlanSlots").WithSummary("List a plan's moves as slots with source and target, for use with other tools")
            .WithDescription("Source and target are the shards' current primaries. format=csv returns the same rows as CSV.").Produces<IReadOnlyList<PlanSlotRow>>().ProducesProblem(404);
        plans.MapGet("/{id}/courses", CoursesAsync).WithName("GetPlanCourses").WithSummary("Get load projections with no moves, with reactive moves and with this plan")
            .WithDescription("The first request starts the simulation, and courses is null until it finishes: retry after a few seconds. Without a forecast, courses stays null.").Produces<CoursesAnswer>().ProducesProblem(404).ProducesProblem(409);
        var change = plans.MapGroup("").RequireAuthorization(Roles.Operator);
        change.MapPost("", MakeAsync).WithName("MakePlan").WithSummary("Run the planner now; returns the id of the plan, or of the entry that explains why none is needed")
            .WithDescription(AsyncAnswer.Words).Produces<Outcome>(StatusCodes.Status201Created).Produces<OperationView>(StatusCodes.Status202Accepted).ProducesValidationProblem().ProducesProblem(503);
        MoveEndpoints.Map(change);
        RebalanceEndpoints.Map(change);
        PlanPinEndpoints.Map(change);
        Decision(change.MapPost("/{id}/approve", ApproveAsync), "ApprovePlan", "Approve a proposed or scheduled plan to start now or at startAt");
        Decision(change.MapPost("/{id}/schedule", ScheduleAsync), "SchedulePlan", "Approve a plan to start later, or change its start");
        Decision(change.MapPost("/{id}/unschedule", UnscheduleAsync), "UnschedulePlan", "Unschedule a plan and return it to the proposed state");
        Decision(change.MapPost("/{id}/reject", RejectAsync), "RejectPlan", "Reject a plan with a reason");
        Decision(change.MapPost("/{id}/stop", StopAsync), "StopPlan", "Stop a running plan: queued moves are skipped, those in flight are cancelled unless they commit first, and completed ones remain");
        change.MapPost("/{id}/acknowledge", AcknowledgeAsync).WithName("AcknowledgePlan").WithSummary("Acknowledge that a plan missed its promise or hurt clients")
            .WithDescription("Ends the alert, and lets policies approve plans for its nodes again.").Produces<Outcome>().ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409);
        change.MapPost("/{id}/edit", EditAsync).WithName("EditPlan").WithSummary("Replace a plan with a re-simulated copy that omits some moves")
            .WithDescription(MatchNote).Produces<Outcome>(StatusCodes.Status201Created).ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409).ProducesProblem(412).ProducesProblem(503);
        change.MapPost("/{id}/refresh", RefreshAsync).WithName("RefreshPlan").WithSummary("Recompute a plan for the same segments from current data")
            .WithDescription(MatchNote).Produces<Outcome>(StatusCodes.Status201Created).ProducesProblem(404).ProducesProblem(409).ProducesProblem(503);
        change.MapPost("/{id}/undo", UndoAsync).WithName("UndoPlan").WithSummary("Propose a plan that reverts a finished plan")
            .WithDescription("Covers only the segments that are still on the plan's targets, and uses the retained copies of those in their rollback window. The new plan needs approval like any other. " + MatchNote).Produces<Outcome>(StatusCodes.Status201Created).ProducesProblem(404).ProducesProblem(409);
    }

    private static void Decision(RouteHandlerBuilder route, string name, string summary) => route.WithName(name).WithSummary(summary).WithDescription(MatchNote)
        .Produces<Outcome>().ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409).ProducesProblem(412).ProducesProblem(503);

    private static async Task<IResult> ListAsync(
        [EnumDataType(typeof(PlanState)), AllowedValues("all", "waiting", "going", "past")] string? state, int? limit,
        string? cursor, HttpContext http, IPlanDesk desk, ApiOptions options, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var paging = Paging.Read(check, "plans", limit, cursor, options.PageRows, options.MaxPageRows);
        var wanted = StatesOf(state, check);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var all = await desk.ListAsync(cancellation);
        return Results.Ok(paging.Of("plans", all.Where(p => wanted(p.State)), p => p.MadeAt.UtcTicks, p => p.Id, http));
    }

    private static async Task<IResult> AcknowledgeAsync(string id, ReasonBody body, HttpContext http, IPromises promises, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var outcome = await promises.AcknowledgeAsync(id, Caller.ActorOf(http), reason, cancellation);
        return outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
    }

    private static Func<PlanState, bool> StatesOf(string? state, RequestCheck check)
    {
        switch (state?.ToLowerInvariant())
        {
            case null or "" or "all":
                return _ => true;
            case "waiting":
                return s => s == PlanState.Proposed;
            case "going":
                return s => s is PlanState.Approved or PlanState.Scheduled or PlanState.Running;
            case "past":
                return s => s is not (PlanState.Proposed or PlanState.Approved or PlanState.Scheduled or PlanState.Running);
            default:
                var one = check.Word("state", state, PlanState.Proposed, "all", "waiting", "going", "past");
                return s => s == one;
        }
    }

    private static async Task<IResult> GetAsync(string id, HttpContext http, IPlanDesk desk, CancellationToken cancellation)
    {
        return await desk.FindAsync(id, cancellation) is { } plan ? EntityTag.Answer(http, plan.Etag, plan) : Refusals.NotFound($"There is no plan {id}, or the prefix is ambiguous.");
    }

    private static async Task<IResult> SlotsAsync(string id, IPlanDesk desk, IClusterQueries queries, CancellationToken cancellation) =>
        await desk.FindAsync(id, cancellation) is { } plan ? Results.Ok(PlanSlotRow.Of(plan, queries.Nodes())) : Refusals.NotFound($"There is no plan {id}, or the prefix is ambiguous.");

    private static async Task<IResult> CoursesAsync(string id, IPlanDesk desk, ICourseDesk courses, CancellationToken cancellation)
    {
        return await desk.FindAsync(id, cancellation) is not { } plan ? Refusals.NotFound($"There is no plan {id}, or the prefix is ambiguous.")
            : !plan.Summary.IsAhead ? Refusals.Of(new Outcome("conflict", $"Plan {id} is {plan.Summary.State}. Projections are available only for load plans that have not started."))
            : Results.Ok(new CoursesAnswer(courses.Of(plan)));
    }

    private static async Task<IResult> MakeAsync([FromBody] MakePlanBody? body, HttpContext http, IPlanDesk desk, OperationDesk operations, CancellationToken cancellation)
    {
        var wrong = body?.Segments?.Where(s => s is < 0 or >= Slot.Count).ToList() ?? [];
        if (wrong.Count > 0)
        {
            return Refusals.Invalid("segments", $"Segment {wrong[0]} does not exist.");
        }

        if (body?.Segments is { Count: 0 or > Slot.Count })
        {
            return Refusals.Invalid("segments", "List at least one segment, or omit the field to plan for all.");
        }

        if (body?.Together == true && body.Segments?.Distinct().Count() is not > 1)
        {
            return Refusals.Invalid("segments", "At least two segments are needed to bring them together.");
        }

        var (by, only) = (Caller.ActorOf(http), body?.Segments?.Distinct().Select(s => new SegmentId((ushort)s)).ToList());
        if (AsyncAnswer.IsAskedFor(http))
        {
            return AsyncAnswer.Of(http, operations.Begin("plan", only is null ? "Planning" : $"Planning for {only.Count} segments", by.Name, async stop =>
            {
                var made = await PlanAsync(stop);
                return made.Done ? made with { Id = $"/api/v1/plans/{made.Id}" } : made;
            }));
        }

        return Made(await PlanAsync(cancellation));

        Task<Outcome> PlanAsync(CancellationToken stop) => body?.Together == true ? desk.GatherAsync(by, only!, stop) : desk.MakeAsync(by, only, stop);
    }

    private static async Task<IResult> ApproveAsync(
        string id, [FromBody] ApproveBody? body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanDesk desk, IClusterQueries queries, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body?.Reason, 0, MaxReason);
        NotPast(check, body?.StartAt, queries);
        return check.Refusal ?? Answer(await desk.ApproveAsync(id, EntityTag.Quoted(ifMatch), body?.StartAt, Caller.ActorOf(http), reason, cancellation));
    }

    private static async Task<IResult> ScheduleAsync(
        string id, ScheduleBody body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanBench bench, IClusterQueries queries, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 0, MaxReason);
        if (!Timings.TryGetValue(body.When is null or "" ? "at" : body.When, out var when))
        {
            check.Add("when", $"\"{body.When}\" is not one of {string.Join(", ", Timings.Keys)}.");
        }
        else if (when == PlanTiming.At && body.StartAt is null)
        {
            check.Add("startAt", "A start time, in model time, is required.");
        }
        else if (when != PlanTiming.At && body.StartAt is { } given)
        {
            check.Add("startAt", $"{given:O} cannot be combined with \"when\":\"{body.When}\", which sets the start time itself.");
        }

        NotPast(check, when == PlanTiming.At ? body.StartAt : null, queries);
        return check.Refusal ?? Answer(await bench.ScheduleAsync(id, EntityTag.Quoted(ifMatch), when, body.StartAt, Caller.ActorOf(http), reason, cancellation));
    }

    private static void NotPast(RequestCheck check, DateTimeOffset? startAt, IClusterQueries queries)
    {
        if (startAt is { } at && queries.Summary().Now is var now && at <= now)
        {
            check.Add("startAt", $"{at:u} is not in the future (model time is {now:u}). Give a later time, or approve without one.");
        }
    }

    private static async Task<IResult> EditAsync(
        string id, EditPlanBody body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanBench bench, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 0, MaxReason);
        return check.Refusal ?? Made(await bench.EditAsync(id, EntityTag.Quoted(ifMatch), body.Drop ?? [], body.Keep ?? [], Caller.ActorOf(http), reason, cancellation));
    }

    private static async Task<IResult> RefreshAsync(
        string id, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanDesk desk, IPlanBench bench, CancellationToken cancellation) =>
        await ChangedAsync(id, ifMatch, desk, cancellation) ?? Made(await bench.RefreshAsync(id, Caller.ActorOf(http), cancellation));

    private static async Task<IResult> UndoAsync(
        string id, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanDesk desk, IPlanBench bench, CancellationToken cancellation) =>
        await ChangedAsync(id, ifMatch, desk, cancellation) ?? Made(await bench.UndoAsync(id, Caller.ActorOf(http), cancellation));

    private static IResult Made(Outcome outcome) => outcome.Done ? Results.Created($"/api/v1/plans/{outcome.Id}", outcome) : Refusals.Of(outcome);

    private static async Task<IResult> UnscheduleAsync(
        string id, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanDesk desk, CancellationToken cancellation) =>
        await ChangedAsync(id, ifMatch, desk, cancellation) ?? Answer(await desk.UnscheduleAsync(id, Caller.Of(http), cancellation));

    /// <summary>412 where the plan is no longer what If-Match quotes; null where it is, where nothing is quoted, and where there is no such plan.</summary>
    private static async Task<IResult?> ChangedAsync(string id, string? ifMatch, IPlanDesk desk, CancellationToken cancellation) =>
        EntityTag.Quoted(ifMatch) is { } seen && await desk.FindAsync(id, cancellation) is { } plan && !EntityTag.Names(seen, plan.Etag)
            ? Refusals.Of(new Outcome("changed", $"Plan {plan.Summary.Id[..4]} has changed since you loaded it, and is now {plan.Summary.State}. Review it again."))
            : null;

    private static async Task<IResult> RejectAsync(
        string id, ReasonBody body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        return check.Refusal ?? Answer(await desk.RejectAsync(id, EntityTag.Quoted(ifMatch), Caller.Of(http), reason, cancellation));
    }

    private static async Task<IResult> StopAsync(
        string id, ReasonBody body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        return check.Refusal ?? Answer(await desk.StopAsync(id, EntityTag.Quoted(ifMatch), Caller.Of(http), reason, cancellation));
    }

    private static IResult Answer(Outcome outcome) => outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
}
