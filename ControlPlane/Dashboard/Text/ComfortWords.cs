using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>What can be said of all nodes at once: who is away, and who is or will be outside its comfort zone. The pages that say it say the same.</summary>
internal static class ComfortWords
{
    private const int MostNames = 4;

    /// <summary>In which dimensions a node is over, those that are so now first, then by when they come. What is not predicted is judged by what is measured.</summary>
    public static IReadOnlyList<DimensionUse> Over(NodeRow node) =>
        [.. node.Dimensions.Where(d => !d.Evicts && HotSpot.Of(node, d).IsHot).OrderBy(d => d.PeakAt ?? DateTimeOffset.MinValue)];

    /// <summary>Whether a node neither answers nor reports.</summary>
    public static bool IsAway(NodeRow node) => node.State != NodeHealth.Alive;

    /// <summary>"n2 is down"; empty where all are there.</summary>
    public static string Away(IReadOnlyList<NodeRow> nodes) => Names([.. nodes.Where(IsAway)], "is down", "are down");

    /// <summary>"All 3 nodes stay within their comfort zone", "2 of 3 nodes …"; empty where none does.</summary>
    public static string Inside(IReadOnlyList<NodeRow> nodes)
    {
        var inside = nodes.Count(n => !IsAway(n) && Over(n).Count == 0 && n.Dimensions.All(use => use.RiskAt is null));
        var who = inside < nodes.Count ? $"{inside} of {nodes.Count} nodes" : inside == 1 ? "The node" : $"All {inside} nodes";
        return inside == 0 ? "" : $"{who} {(inside == 1 ? "stays within its" : "stay within their")} comfort zone";
    }

    /// <summary>What follows on "stay within their comfort zone": where something is only measured, nothing is promised of it.</summary>
    public static string Reach(IReadOnlyList<NodeRow> nodes)
    {
        var measured = nodes.SelectMany(n => n.Dimensions).Where(d => !d.Evicts && double.IsFinite(d.Now) && !double.IsFinite(d.Peak)).Select(d => HotSpot.ResourceName(d.Name)).Distinct().ToList();
        return measured.Count == 0 ? "" : $" (no forecast for {string.Join(" and ", measured)})";
    }

    private static string Names(List<NodeRow> nodes, string one, string many) =>
        nodes.Count == 0 ? "" : $"{(nodes.Count > MostNames ? $"{nodes.Count} nodes" : string.Join(", ", nodes.Select(n => n.Name)))} {(nodes.Count == 1 ? one : many)}";
}
