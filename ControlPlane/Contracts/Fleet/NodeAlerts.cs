using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Turns the problems that nodes report into alerts, one per kind of problem.</summary>
internal static class NodeAlerts
{
    private const int MostNames = 4;

    /// <summary>The alerts of the nodes that are up. Each has the detail of its first node.</summary>
    public static IEnumerable<FleetAlert> Of(IEnumerable<FleetNode> nodes, Func<NodeProblem, bool>? filter = null) => nodes
        .Where(node => node.Health == NodeHealth.Alive)
        .SelectMany(node => node.Problems.Where(filter ?? (_ => true)), (node, problem) => (Node: node, Problem: problem))
        .GroupBy(found => found.Problem.Title)
        .Select(same => new FleetAlert($"{same.Key} on {Names([.. same.Select(found => found.Node)])}", same.First().Problem.Detail));

    /// <summary>"n1, n2", or "n1, n2, n3, n4 and 7 more".</summary>
    public static string Names(IReadOnlyList<FleetNode> nodes) =>
        string.Join(", ", nodes.Take(MostNames).Select(node => node.Member.Name))
        + (nodes.Count > MostNames ? $" and {nodes.Count - MostNames} more" : "");
}
