using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Policies that approve plans by themselves.</summary>
internal static class PolicyEndpoints
{
    /// <summary>Maps GET and PUT policies.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var policies = api.MapGroup("/policies").WithTags("policies");
        policies.MapGet("", List).WithName("ListPolicies").WithSummary("List policies by name").WithDescription(SettingsChange.TagNote).Produces<IReadOnlyList<AutoApplyPolicy>>()
            .Produces(StatusCodes.Status304NotModified);
        policies.MapGet("/{name}", Get).WithName("GetPolicy").WithSummary("Get a policy").WithDescription(SettingsChange.TagNote).Produces<AutoApplyPolicy>().ProducesProblem(404)
            .Produces(StatusCodes.Status304NotModified);
        policies.MapPut("/{name}", PutAsync).RequireAuthorization(Roles.Administrator).WithName("SavePolicy").WithSummary("Create or replace a policy")
            .WithDescription(SettingsChange.MatchNote).Produces<AutoApplyPolicy>().ProducesValidationProblem().ProducesProblem(409);
        policies.MapDelete("/{name}", DeleteAsync).RequireAuthorization(Roles.Administrator).WithName("RemovePolicy").WithSummary("Delete a policy")
            .WithDescription(SettingsChange.MatchNote).Produces<Outcome>().ProducesProblem(404);
        policies.MapGet("/{name}/dry-run", DryRunAsync).WithName("DryRunPolicy").WithSummary("Dry-run a policy against recent plans")
            .Produces<PolicyDryRun>().ProducesValidationProblem().ProducesProblem(404);
    }

    private static IResult List(HttpContext http, ISettingsDesk desk)
    {
        var now = desk.Current();
        return EntityTag.Answer(http, now.Etag, now.Values.Policies);
    }

    private static IResult Get(string name, HttpContext http, ISettingsDesk desk)
    {
        var now = desk.Current();
        return now.Values.Policies.FirstOrDefault(p => p.Name == name) is { } policy ? EntityTag.Answer(http, now.Etag, policy) : Refusals.NotFound($"There is no policy \"{name}\".");
    }

    private static async Task<IResult> PutAsync(string name, PolicyBody body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        check.Same("name", body.Name, name);
        Need(check, "enabled", body.Enabled is null);
        Need(check, "maxMoves", body.MaxMoves is null);
        Need(check, "maxBytes", body.MaxBytes is null);
        Need(check, "minConfidence", body.MinConfidence is null);
        Need(check, "minGainMinutes", body.MinGainMinutes is null);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var policy = new AutoApplyPolicy(name, body.Enabled!.Value, body.MaxMoves!.Value, body.MaxBytes!.Value, body.MinConfidence!.Value, body.MinGainMinutes!.Value, body.Kinds, body.Window ?? "", body.Actions)
        {
            MaxBytesPerDay = body.MaxBytesPerDay,
        };
        var outcome = await desk.SavePolicyAsync(policy, EntityTag.Quoted(ifMatch), Caller.Of(http), cancellation);
        return outcome.Done ? Results.Ok(policy) : Refusals.Of(outcome);
    }

    private static async Task<IResult> DeleteAsync(string name, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, IPlanBench bench, CancellationToken cancellation)
    {
        var outcome = await bench.RemovePolicyAsync(name, EntityTag.Quoted(ifMatch), Caller.ActorOf(http), cancellation);
        return outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
    }

    private static async Task<IResult> DryRunAsync(string name, int? days, IPlanDesk desk, ISettingsDesk settings, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var count = check.Number("days", days, 30, 1, 365);
        return check.Refusal is { } refusal ? refusal
            : (await desk.PoliciesAsync(cancellation)).FirstOrDefault(p => p.Name == name) is { } policy ? Results.Ok(await settings.DryRunAsync(policy, count, cancellation))
            : Refusals.NotFound($"There is no policy \"{name}\".");
    }

    private static void Need(RequestCheck check, string field, bool isMissing)
    {
        if (isMissing)
        {
            check.Add(field, "A value is required.");
        }
    }
}
