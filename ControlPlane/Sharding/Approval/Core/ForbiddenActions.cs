using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Finds the actions of a plan that have not begun and that a constraint forbids.</summary>
internal static class ForbiddenActions
{
    /// <summary>The reasons, by the action's number.</summary>
    public static Dictionary<int, string> Of(Mandate mandate, FleetState cluster, PlanConstraints constraints)
    {
        var plan = mandate.Plan;
        var migrations = ClusterMoves.OfPlan(cluster.Migrations, plan.Hash);
        var abandoned = mandate.Outcomes.Where(action => !MoveOutcome.HasMoved(action.Value)).Select(action => action.Key).ToHashSet();
        abandoned.UnionWith(migrations.Where(move => ClusterMoves.IsCancelledByOperator(move.Value)).Select(move => move.Key));

        bool HasBegun(int number) => migrations.GetValueOrDefault(number)?.Phase
            is not (null or MigrationPhase.Preparing or MigrationPhase.Aborting or MigrationPhase.Aborted);
        var open = Enumerable.Range(1, plan.ActionCount).Where(n => !mandate.Outcomes.ContainsKey(n) && !HasBegun(n)).ToList();

        // A forbidden move leaves its segment behind, which can forbid the moves that are tied to it.
        var forbidden = new Dictionary<int, string>();
        while (true)
        {
            var found = open.Where(number => !forbidden.ContainsKey(number))
                .Select(number => (Number: number, Why: PlanPreconditionCheck.Forbidden(plan, number, cluster.Map, constraints, abandoned)))
                .Where(action => action.Why.Count > 0).ToList();
            if (found.Count == 0)
            {
                return forbidden;
            }

            foreach (var (number, why) in found)
            {
                forbidden[number] = NodeNames.In(string.Join("; ", why), cluster);
                abandoned.Add(number);
            }
        }
    }
}
