using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

internal static class NodeNames
{
    /// <summary>Replaces node ids by names. The planner's rules know nodes only by id.</summary>
    public static string In(string text, FleetState cluster) =>
        cluster.Nodes.Aggregate(text, (named, node) => named.Replace(node.Id.ToString(), node.Member.Name, StringComparison.Ordinal));
}
