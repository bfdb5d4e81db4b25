using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>What is requested from Valkey and Redis servers on demand: the doctor's checks and MONITOR windows.</summary>
internal static class DiagnosisEndpoints
{
    private const int MaxReason = 1000;
    private const string Limits = "seconds: 1 to 30, default 5. maxBytes: per primary, 1024 to 67108864, default 8388608.";

    /// <summary>Maps the doctor, the checks of migrations with their override, and GET and POST patterns/monitor.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/doctor", CheckAsync).WithTags("cluster").WithName("GetDoctor")
            .WithSummary("Check the setup of every Valkey or Redis server, and list problems with their fixes")
            .WithDescription(
                "Changes nothing. A finding's level is what it affects: clients, watching or moves. A risk is an unknown limit, "
                + "and a note affects nothing.")
            .Produces<DoctorReport>().ProducesProblem(409);
        api.MapGet("/migrations/checks", ListChecks).WithTags("migrations").WithName("ListMigrationChecks")
            .WithSummary("List the safety checks of slot migrations, each with what it objects to now")
            .Produces<IReadOnlyList<MigrationCheck>>().ProducesProblem(409);
        api.MapPost("/plans/{id}/accept-fewer-copies", AcceptAsync).RequireAuthorization(Roles.Operator).WithTags("plans")
            .WithName("AcceptFewerCopies").WithSummary("Let a plan move slots to primaries with fewer replicas, or without an AOF")
            .WithDescription("This does not approve the plan. No policy gives this override.")
            .Produces<Outcome>().ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409).ProducesProblem(503);
        api.MapGet("/patterns/monitor", Estimate).WithTags("patterns").WithName("EstimateMonitor")
            .WithSummary("Estimate the cost of a MONITOR window for each primary")
            .WithDescription($"Sends nothing to the cluster. CPU is a ratio of the node's capacity; above 1, clients wait. {Limits}")
            .Produces<IReadOnlyList<MonitorCost>>().ProducesValidationProblem().ProducesProblem(409);
        api.MapPost("/patterns/monitor", RunAsync).RequireAuthorization(Roles.Operator).WithTags("patterns").WithName("RunMonitor")
            .WithSummary("Sample access patterns with MONITOR on all primaries, and respond when the window ends")
            .WithDescription($"This slows the servers: GET the estimate first. Keys are stored, values are not. {Limits}")
            .Produces<MonitorAnswer>().ProducesValidationProblem().ProducesProblem(409).ProducesProblem(503);
    }

    /// <summary>Requests a MONITOR window.</summary>
    /// <param name="Reason">Required. Recorded in the audit log; 1 to 1000 characters.</param>
    /// <param name="Seconds">Longest duration, 1 to 30; default 5.</param>
    /// <param name="MaxBytes">Most bytes read from each primary, 1024 to 67108864; default 8388608.</param>
    internal sealed record MonitorBody(string? Reason, int? Seconds, int? MaxBytes) : IBody;

    /// <summary>What a MONITOR window captured.</summary>
    internal sealed record MonitorAnswer(string Detail, IReadOnlyList<MonitorResult> Nodes);

    private static async Task<IResult> CheckAsync(IDoctor doctor, CancellationToken cancellation) =>
        await doctor.CheckAsync(cancellation) is { } report
            ? Results.Ok(report)
            : Refusals.Of(new Outcome(Unsupported.Code, Unsupported.Doctor));

    private static IResult ListChecks(IMoveGuard guard) =>
        guard.Checks() is { } checks ? Results.Ok(checks) : Refusals.Of(new Outcome(Unsupported.Code, Unsupported.Doctor));

    private static async Task<IResult> AcceptAsync(
        string id, ReasonBody body, HttpContext http, IMoveGuard guard, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var outcome = await guard.AcceptFewerCopiesAsync(id, Caller.Of(http), reason, cancellation);
        return outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
    }

    private static IResult Estimate(int? seconds, int? maxBytes, IMonitorRunner desk)
    {
        var limits = LimitsOf(seconds, maxBytes);
        return limits.Problem() is { } problem ? Refusals.Of(new Outcome("invalid", problem)) : Results.Ok(desk.Estimate(limits));
    }

    private static async Task<IResult> RunAsync(MonitorBody body, HttpContext http, IMonitorRunner desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var (outcome, nodes) = await desk.RunAsync(LimitsOf(body.Seconds, body.MaxBytes), Caller.Of(http), reason, cancellation);
        return outcome.Done ? Results.Ok(new MonitorAnswer(outcome.Detail, nodes)) : Refusals.Of(outcome);
    }

    private static MonitorLimits LimitsOf(int? seconds, int? maxBytes) =>
        new(seconds ?? MonitorLimits.Default.Seconds, maxBytes ?? MonitorLimits.Default.MaxBytes);
}
