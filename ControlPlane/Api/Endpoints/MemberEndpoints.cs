using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Operations;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Security;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>The cluster's members: who is suspected, how far they are from each other, and joining, draining and leaving.</summary>
internal static class MemberEndpoints
{
    private const int MaxReason = 1000;
    private const int MaxZone = 64;
    private const int LeastLifeSeconds = 60;

    /// <summary>Maps members.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var read = api.MapGroup("/members").WithTags("members");
        var change = api.MapGroup("/members").WithTags("members").RequireAuthorization(Roles.Operator);
        read.MapGet("", List).WithName("ListMembers").WithSummary("List members with their state, gossip status, round-trip times and drain or fill progress")
            .WithDescription("Nodes that are known only through gossip come last, with the stage joining or left. " + Paging.Words).Produces<Page<MemberRow>>().ProducesValidationProblem();
        read.MapGet("/join", (IMemberQueries queries) => queries.Join()).WithName("GetJoinHelp").WithSummary("Get the command that adds a node, and whether the control plane can start one itself")
            .Produces<JoinHelp>().ProducesProblem(409);
        read.MapGet("/{id}", (string id, IMemberQueries queries) => queries.Member(id) is { } member ? Results.Ok(member) : NoMember(id)).WithName("GetMember")
            .WithSummary("Get a member by name or id").Produces<MemberRow>().ProducesProblem(404);
        read.MapGet("/{id}/fill", (string id, IMemberQueries queries) => queries.Member(id) is { } member ? Results.Ok(queries.FillPlan(member.Id)) : NoMember(id)).WithName("GetFillPlan")
            .WithSummary("Preview the replicas and leaders that would fill a member to its fair share").Produces<MembershipPlan>().ProducesProblem(404)
            .ProducesProblem(409);
        change.MapPost("", AddAsync).WithName("AddMember").WithSummary("Start another node in a local cluster")
            .WithDescription("The node joins automatically. Refused for remote clusters: use the command from GET /members/join.").Produces<Outcome>(StatusCodes.Status202Accepted).ProducesValidationProblem().ProducesProblem(409);
        change.MapPost("/{id}/drain", DrainAsync).WithName("DrainMember").WithSummary("Drain a member: move its replicas and leaders to other nodes, a few groups at a time")
            .WithDescription("Runs asynchronously. Poll the member at Location for progress, or send DELETE to cancel.").Produces<Outcome>(StatusCodes.Status202Accepted).ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409).ProducesProblem(503);
        change.MapDelete("/{id}/drain", CancelDrainAsync).WithName("CancelDrain").WithSummary("Cancel a drain: running changes are rolled back and completed ones remain")
            .Produces<Outcome>().ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409).ProducesProblem(503);
        change.MapPost("/{id}/plan", PlanAsync).WithName("PlanMember").WithSummary("Propose a membership plan that moves segments to a new member's shards, or off a drained member's")
            .WithDescription("Such a plan is proposed automatically when a member joins, is drained or is dead, and needs approval like any other. With replicas=true, or for a dead member, the plan re-creates the member's replicas on other nodes.").Produces<Outcome>(StatusCodes.Status201Created).ProducesProblem(404).ProducesProblem(409);
        api.MapPost("/join-tokens", IssueAsync).WithTags("members").RequireAuthorization(Roles.Administrator).WithName("IssueJoinToken").WithSummary("Create a join token and the command that starts a node with it")
            .WithDescription("New nodes use the token to fetch the cluster key. It is returned only once, works for any number of nodes until it expires, and cannot be revoked.").Produces<JoinTicket>(StatusCodes.Status201Created).ProducesValidationProblem().ProducesProblem(409).ProducesProblem(503).WithMetadata(new SecretAnswerAttribute());
        Action("leave", "LetMemberLeave", "Remove a drained member from the cluster", (desk, id, by, reason, cancellation) => desk.LeaveAsync(id, by, reason, cancellation));
        Action("remove", "RemoveMember", "Re-create a dead member's replicas on other nodes now, then remove the member", (desk, id, by, reason, cancellation) => desk.RemoveAsync(id, by, reason, cancellation));
        Action("fill", "FillMember", "Fill a member to its fair share of replicas and leaders", (desk, id, by, reason, cancellation) => desk.FillAsync(id, by, reason, cancellation));

        void Action(string verb, string name, string summary, Func<IMemberDesk, NodeId, string, string, CancellationToken, Task<Outcome>> ask) => change
            .MapPost($"/{{id}}/{verb}", async (string id, ReasonBody body, HttpContext http, IMemberQueries queries, IMemberDesk desk, CancellationToken cancellation) =>
            {
                var check = new RequestCheck();
                var reason = check.Text("reason", body.Reason, 1, MaxReason);
                return check.Refusal ?? (queries.Member(id) is { } member ? Accepted(member.Name, await ask(desk, member.Id, Caller.Of(http), reason, cancellation)) : NoMember(id));
            })
            .WithName(name).WithSummary(summary).Produces<Outcome>(StatusCodes.Status202Accepted).ProducesValidationProblem().ProducesProblem(404).ProducesProblem(409).ProducesProblem(503);
    }

    /// <summary>404 that names what was looked for.</summary>
    internal static IResult NoMember(string id) => Refusals.NotFound($"There is no member \"{id}\". Use a name from GET /members, or a node id of 16 hexadecimal digits.");

    private static async Task<IResult> PlanAsync(string id, bool? replicas, HttpContext http, IMemberQueries queries, IPlanBench bench, CancellationToken cancellation)
    {
        if (queries.Member(id) is not { } member)
        {
            return NoMember(id);
        }

        var outcome = await bench.ForMemberAsync(member.Id, replicas ?? false, Caller.ActorOf(http), cancellation);
        return outcome.Done ? Results.Created($"/api/v1/plans/{outcome.Id}", outcome) : Refusals.Of(outcome);
    }

    private static IResult List(int? limit, string? cursor, HttpContext http, IMemberQueries queries, ApiOptions options)
    {
        var check = new RequestCheck();
        var paging = Paging.ReadByPlace(check, limit, cursor, options.PageRows, options.MaxPageRows);
        return check.Refusal ?? Results.Ok(paging.ByPlace(queries.Members(), http));
    }

    private static async Task<IResult> AddAsync(AddMemberBody body, HttpContext http, IMemberDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var zone = check.Text("zone", body.Zone, 0, MaxZone);
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var outcome = await desk.AddAsync(zone, Caller.Of(http), reason, cancellation);
        return Accepted(outcome.Id ?? "", outcome);
    }

    private static async Task<IResult> IssueAsync(JoinTokenBody body, HttpContext http, IJoinDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var seconds = check.Number("lifeSeconds", body.LifeSeconds, (int)JoinToken.UsualLife.TotalSeconds, LeastLifeSeconds, (int)JoinToken.MaxLife.TotalSeconds);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var (ticket, outcome) = await desk.IssueAsync(TimeSpan.FromSeconds(seconds), $"{http.Request.Scheme}://{http.Request.Host}{http.Request.PathBase}", Caller.Of(http), cancellation);
        return ticket is null ? Refusals.Of(outcome) : Results.Created((string?)null, ticket);
    }

    private static async Task<IResult> DrainAsync(string id, DrainBody body, HttpContext http, IMemberQueries queries, IMemberDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 1, MaxReason);
        return check.Refusal ?? (queries.Member(id) is { } member
            ? Accepted(member.Name, await desk.DrainAsync(member.Id, body.ThenLeave ?? false, Caller.Of(http), reason, cancellation) with { Operation = OperationDesk.PathOf($"{ClusterOperations.Drain}{member.Id}") })
            : NoMember(id));
    }

    private static async Task<IResult> CancelDrainAsync(string id, string? reason, HttpContext http, IMemberQueries queries, IMemberDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var why = check.Text("reason", reason, 0, MaxReason);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        if (queries.Member(id) is not { } member)
        {
            return NoMember(id);
        }

        var outcome = await desk.CancelDrainAsync(member.Id, Caller.Of(http), why, cancellation);
        return outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
    }

    private static IResult Accepted(string name, Outcome outcome) => outcome.Done ? Results.Accepted($"/api/v1/members/{Uri.EscapeDataString(name)}", outcome) : Refusals.Of(outcome);
}
