using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Turns the problems that nodes report into alerts, one per kind of problem.</summary>
internal static class NodeAlerts
{
    private const int MostNames = 4;

    /// <summary>The alerts of the nodes that are running, the worst first. Each has the detail of its worst node.</summary>
    public static IEnumerable<FleetAlert> Of(IEnumerable<FleetNode> nodes) => nodes
        .Where(node => node.IsRunning)
        .SelectMany(node => node.Problems, (node, problem) => (Node: node, Problem: problem))
        .OrderByDescending(found => ImpactOf(found.Problem))
        .GroupBy(found => found.Problem.Title)
        .Select(same => new FleetAlert(
            $"{same.Key} on {Names([.. same.Select(found => found.Node)])}", same.First().Problem.Detail, ImpactOf(same.First().Problem)));

    /// <summary>"n1, n2", or "n1, n2, n3, n4 and 7 more".</summary>
    public static string Names(IReadOnlyList<FleetNode> nodes) =>
        string.Join(", ", nodes.Take(MostNames).Select(node => node.Member.Name))
        + (nodes.Count > MostNames ? $" and {nodes.Count - MostNames} more" : "");

    public static Impact ImpactOf(NodeProblem problem) =>
        problem is { IsFault: true, Impact: Impact.None } ? Impact.Degraded : problem.Impact;
}
