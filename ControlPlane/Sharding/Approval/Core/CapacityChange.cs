using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Tells a change of a node's CPU capacity from the noise of a measured limit.</summary>
internal static class CapacityChange
{
    public static bool Between(ScoreBoard before, ScoreBoard now) => Since(KnownIn(before), now);

    /// <param name="earlier">Capacities by node id.</param>
    public static bool Since(IEnumerable<(string Node, double Millicores)> earlier, ScoreBoard now) => earlier
        .Join(KnownIn(now), old => old.Node, current => current.Node, (old, current) => current.Millicores / old.Millicores)
        .Any(ratio => Math.Abs(ratio - 1) > PlanLimits.Margin);

    private static IEnumerable<(string Node, double Millicores)> KnownIn(ScoreBoard board) => board.Members
        .Select(load => (Node: load.Member.Id.ToString(), Millicores: (double)load.Member.Capacity.CpuMillicores))
        .Where(capacity => capacity.Millicores > 0);
}
