using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Pins and unpins what a manual plan has moved. The pin is a constraint.</summary>
internal static class PlanPinEndpoints
{
    /// <param name="plans">The routes under /plans that need an operator.</param>
    public static void Map(RouteGroupBuilder plans)
    {
        plans.MapPost("/{id}/pin", PinAsync).WithName("PinPlan").WithSummary("Pin the segments that a finished manual plan has moved")
            .WithDescription("Covers only the segments that are still on the plan's targets.")
            .Produces<Outcome>().ProducesProblem(404).ProducesProblem(409);
        plans.MapPost("/{id}/unpin", UnpinAsync).WithName("UnpinPlan").WithSummary("Remove the pin of a finished manual plan")
            .Produces<Outcome>().ProducesProblem(404).ProducesProblem(409);
    }

    private static async Task<IResult> PinAsync(
        string id, HttpContext http, IPlanDesk plans, ISettingsDesk settings, IFleet fleet, CancellationToken cancellation)
    {
        var plan = await plans.FindAsync(id, cancellation);
        if (Refusal(id, plan) is { } refusal)
        {
            return Refusals.Of(refusal);
        }

        var (hash, arrived) = (plan!.Summary.Id, MovePins.Arrived(plan, fleet.State.Map.Owners));
        if (arrived.Count == 0)
        {
            return Refusals.Of(new Outcome("conflict", $"Plan {hash[..4]} has nothing to pin: none of its segments is on its target."));
        }

        var done = $"Pinned what plan {hash[..4]} moved";
        var saved = await SettingsChange.SaveAsync(
            settings, now => MovePins.With(now, hash, arrived), null, Caller.ActorOf(http), done, cancellation);
        return saved.Done ? Results.Ok(new Outcome(null, $"{done}.", hash)) : Refusals.Of(saved);
    }

    private static async Task<IResult> UnpinAsync(
        string id, HttpContext http, IPlanDesk plans, ISettingsDesk settings, CancellationToken cancellation)
    {
        var plan = await plans.FindAsync(id, cancellation);
        if (Refusal(id, plan) is { } refusal)
        {
            return Refusals.Of(refusal);
        }

        var hash = plan!.Summary.Id;
        if (settings.Current().Values.Constraints.All(rule => rule.Name != MovePins.NameOf(hash)))
        {
            return Results.Ok(new Outcome(null, $"Plan {hash[..4]} has no pin.", hash));
        }

        var done = $"Unpinned what plan {hash[..4]} moved";
        var saved = await SettingsChange.SaveAsync(
            settings, now => MovePins.With(now, hash, []), null, Caller.ActorOf(http), done, cancellation);
        return saved.Done ? Results.Ok(new Outcome(null, $"{done}.", hash)) : Refusals.Of(saved);
    }

    private static Outcome? Refusal(string id, PlanDetail? plan) => plan?.Summary switch
    {
        null => new Outcome("not-found", $"There is no plan {id}, or the prefix is ambiguous."),
        { Kind: not PlanKinds.Manual } => new Outcome("conflict", $"Plan {id} is not a manual plan. Pin its segments with a constraint."),
        { State: var state } when !state.IsEnded() => new Outcome("conflict", $"Plan {id} is {state}. Try again when it has ended."),
        _ => null,
    };
}
