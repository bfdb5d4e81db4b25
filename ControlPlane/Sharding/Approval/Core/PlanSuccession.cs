using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Which waiting plans a new result ends. Load, membership, resize, manual and balance plans replace only their kind.</summary>
internal static class PlanSuccession
{
    /// <param name="isSpared">The newer result has no forecast, and so cannot tell whether the waiting plan's peak will come.</param>
    public static bool Replaces(Plan newer, Plan waiting, bool isSpared) =>
        FamilyOf(newer) == FamilyOf(waiting)
        && (Overlap(newer, waiting) || !(isSpared || newer.Kind is PlanKinds.Membership or PlanKinds.Manual));

    /// <summary>Whether a plan is for a predicted overload whose time has not passed.</summary>
    public static bool LooksAhead(Plan plan, DateTimeOffset? crossesAt, DateTimeOffset? plannedUntil, DateTimeOffset now) =>
        plan.Kind == Planner.Predictive && (now < crossesAt || now < (plannedUntil ?? plan.MadeAt.AddDays(1)));

    private static string FamilyOf(Plan plan) =>
        plan.Kind is PlanKinds.Membership or PlanKinds.Resize or PlanKinds.Manual or PlanKinds.Balance ? plan.Kind : Planner.Predictive;

    private static bool Overlap(Plan one, Plan other) =>
        one.Moves.Select(move => move.Segment).Intersect(other.Moves.Select(move => move.Segment)).Any()
        || one.Transfers.Select(transfer => transfer.Shard).Intersect(other.Transfers.Select(transfer => transfer.Shard)).Any()
        || Replaced(one).Intersect(Replaced(other)).Any();

    // A fill that waits for a failed node stands beside the plan that replaces that node's replicas.
    private static IEnumerable<(ShardId Shard, NodeId From, bool IsFill)> Replaced(Plan plan) =>
        plan.Replacements.Select(r => (r.Shard, r.From, r.Cause == ReplacementCause.Fill));
}
