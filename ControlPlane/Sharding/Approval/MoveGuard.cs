using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <inheritdoc cref="IMoveGuard"/>
internal sealed class MoveGuard(IFleet fleet, IPlanDesk plans, AuditTrail audit) : IMoveGuard
{
    /// <summary>Null if no move of the plan lowers redundancy, or if ShardConsole does not move slots.</summary>
    public static FewerCopies? FewerCopiesOf(IFleet fleet, string id, Plan plan) => fleet.State.AdviceOnly is not null ? null
        : (fleet as IMoveSafety)?.FewerCopiesOf(id, plan.Moves.Select(move => (move.From, move.To)));

    public static IReadOnlyList<PlanEviction> EvictionsOf(FleetState fleet, string id, Plan plan) =>
    [
        .. from moves in plan.Moves.GroupBy(move => move.To)
           let node = fleet.Find(fleet.LeaderOf(moves.Key))
           where node is not null
           let bytes = moves.Sum(move => move.Bytes)
           let evicted = fleet.Migrations.Where(m => m.PlanHash == id && m.To == moves.Key).Sum(m => m.EvictedKeys)
           where evicted > 0 || (node.MayEvictBytes > 0 && node.Use.MemoryBytes + bytes > 0.9 * node.Member.Capacity.MemoryBytes)
           select new PlanEviction(node.Id, node.Member.Name, node.MayEvictBytes, bytes, evicted),
    ];

    /// <inheritdoc/>
    public IReadOnlyList<MigrationCheck>? Checks() => (fleet as IMoveSafety)?.Checks();

    /// <inheritdoc/>
    public async Task<Outcome> AcceptFewerCopiesAsync(string plan, string by, string reason, CancellationToken cancellation)
    {
        if (await plans.FindAsync(plan, cancellation) is not { Summary.Id: var id } detail)
        {
            return new Outcome("not-found", $"There is no plan {plan}.");
        }

        if (detail.Summary.State.IsEnded())
        {
            return new Outcome("conflict", $"Plan {id[..4]} has ended. Recompute it, and accept fewer copies for the new plan.", id);
        }

        if (detail.FewerCopies is not { } loss || fleet is not IMoveSafety safety)
        {
            return new Outcome("conflict", $"Plan {id[..4]} lowers the redundancy of no slot, so it needs no override.", id);
        }

        await audit.AddAsync(by, "fewer-copies-accepted", id, $"{loss.Reason} {reason}", cancellation);
        return await safety.AcceptFewerCopiesAsync(id, cancellation) is { Accepted: false } refusal
            ? new Outcome("unavailable", refusal.Detail ?? "The override was not stored.", id)
            : new Outcome(null, $"Plan {id[..4]} may now move slots to primaries with fewer copies.", id);
    }
}
