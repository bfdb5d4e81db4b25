using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>What operators forbid every plan to do. Each change is a version of the settings, which can be undone.</summary>
internal static class ConstraintEndpoints
{
    /// <summary>Maps GET, PUT and DELETE constraints.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var constraints = api.MapGroup("/constraints").WithTags("constraints");
        constraints.MapGet("", List).WithName("ListConstraints")
            .WithSummary("List constraints in creation order").WithDescription(SettingsChange.TagNote).Produces<IReadOnlyList<ConstraintRule>>()
            .Produces(StatusCodes.Status304NotModified);
        constraints.MapGet("/{name}", Get).WithName("GetConstraint").WithSummary("Get a constraint").WithDescription(SettingsChange.TagNote).Produces<ConstraintRule>().ProducesProblem(404)
            .Produces(StatusCodes.Status304NotModified);
        constraints.MapPut("/{name}", PutAsync).RequireAuthorization(Roles.Operator).WithName("SaveConstraint")
            .WithSummary("Create or replace a constraint: pin segments, exclude nodes, or keep segments apart or together")
            .WithDescription("Applies immediately to new plans and what-if replays. A pending plan that violates it becomes stale. Running migrations continue. " + SettingsChange.MatchNote)
            .Produces<ConstraintRule>().ProducesValidationProblem().ProducesProblem(409);
        constraints.MapDelete("/{name}", DeleteAsync).RequireAuthorization(Roles.Operator).WithName("RemoveConstraint").WithSummary("Delete a constraint").WithDescription(SettingsChange.MatchNote).Produces<Outcome>().ProducesProblem(404);
    }

    private static IResult List(HttpContext http, ISettingsDesk desk)
    {
        var now = desk.Current();
        return EntityTag.Answer(http, now.Etag, now.Values.Constraints);
    }

    private static IResult Get(string name, HttpContext http, ISettingsDesk desk)
    {
        var now = desk.Current();
        return now.Values.Constraints.FirstOrDefault(c => c.Name == name) is { } rule ? EntityTag.Answer(http, now.Etag, rule) : NotFound(name);
    }

    private static async Task<IResult> PutAsync(
        string name, ConstraintBody body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, ISettingsDesk desk, IFleet fleet, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        check.Same("name", body.Name, name);
        if (body.Kind is null)
        {
            check.Add("kind", "A value is required: pin, exclude, apart or together.");
        }

        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var rule = new ConstraintRule(name, body.Kind!.Value, body.Enabled ?? true, body.Segments ?? [], body.Nodes ?? [], body.Why ?? "") { Tags = body.Tags ?? [], Bindings = body.Bindings ?? [] };
        if ((ConstraintRules.Problem(rule) ?? ConstraintTargets.Problem(rule, desk.Current().Values.Constraints, fleet.State)) is { } problem)
        {
            return Refusals.Of(new Outcome("invalid", problem));
        }

        var outcome = await SettingsChange.SaveAsync(desk, now => now with { Constraints = With(now.Constraints, rule) }, EntityTag.Quoted(ifMatch), Caller.ActorOf(http), rule.Why, cancellation);
        return outcome.Done ? Results.Ok(desk.Current().Values.Constraints.FirstOrDefault(c => c.Name == name) ?? rule) : Refusals.Of(outcome);
    }

    private static async Task<IResult> DeleteAsync(string name, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, ISettingsDesk desk, CancellationToken cancellation)
    {
        if (desk.Current().Values.Constraints.All(c => c.Name != name))
        {
            return NotFound(name);
        }

        var outcome = await SettingsChange.SaveAsync(desk, now => now with { Constraints = [.. now.Constraints.Where(c => c.Name != name)] }, EntityTag.Quoted(ifMatch), Caller.ActorOf(http), "", cancellation);
        return outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
    }

    private static IReadOnlyList<ConstraintRule> With(IReadOnlyList<ConstraintRule> all, ConstraintRule rule) =>
        all.Any(c => c.Name == rule.Name) ? [.. all.Select(c => c.Name == rule.Name ? rule : c)] : [.. all, rule];

    private static IResult NotFound(string name) => Refusals.NotFound($"There is no constraint \"{name}\".");
}
