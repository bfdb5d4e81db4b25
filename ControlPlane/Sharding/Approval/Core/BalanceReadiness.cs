using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>A plan that evens out rests on measurements alone, so they have to be complete and of the present placement.</summary>
internal static class BalanceReadiness
{
    // A source deletes the moved keys, and then has to be polled again.
    private const int SettleSeconds = 20;

    /// <param name="approvedPlan">The id of an approved plan of the same kind that has not ended; otherwise null.</param>
    public static Outcome? WhyNot(PlanningInput input, string? approvedPlan, bool hasAllSizes)
    {
        if (approvedPlan is not null)
        {
            var text = $"Plan {approvedPlan[..4]} is already approved to rebalance the cluster. Let it finish, or reject or stop it.";
            return new Outcome("conflict", text, approvedPlan);
        }

        if (input.TransfersUnderWay.Count > 0 || input.UnderWay.Any(move => !move.HasArrived))
        {
            return new Outcome("conflict", "Moves are running or approved. Rebalance when they have ended.");
        }

        var servers = input.Scores.Members.Where(member => member.TakesLoad && !input.Excluded.Contains(member.Member.Id)).ToList();
        if (servers.Find(member => !member.Alive) is { } down)
        {
            return new Outcome("conflict", $"{down.Member.Name} is down. Bring it back or remove it, and then rebalance.");
        }

        if (!hasAllSizes || servers.Exists(member => member.Use is null))
        {
            return new Outcome("unavailable", "Not all sizes and loads have been measured yet. Try again in a few seconds.");
        }

        var ages = input.Past.Select(move => (input.Now - move.EndedAt).TotalSeconds / input.ClockFactor);
        var wait = Math.Ceiling(SettleSeconds - ages.DefaultIfEmpty(SettleSeconds).Min());
        return wait > 0 ? new Outcome("unavailable", $"The last move has not been measured yet. Try again in {wait} s.") : null;
    }
}
