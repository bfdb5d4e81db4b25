using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>What can be said of all nodes at once: who is away, and who is or will be outside its comfort zone. The pages that say it say the same.</summary>
internal static class ComfortWords
{
    private const int MostNames = 4;

    /// <summary>In which dimensions a node is over, those that are so now first, then by when they come. What is not predicted is judged by what is measured.</summary>
    public static IReadOnlyList<DimensionUse> Over(NodeRow node) =>
        [.. node.Dimensions.Where(d => Judged(d) > d.ComfortZone).OrderBy(d => d.PeakAt ?? DateTimeOffset.MinValue)];

    /// <summary>The node that is outside its comfort zone, or leaves it first; of several the worst. Null where none does.</summary>
    public static NodeRow? First(IReadOnlyList<NodeRow> nodes) =>
        nodes.Where(n => Over(n).Count > 0).OrderBy(n => IsOutside(Over(n)[0]) ? DateTimeOffset.MinValue : Over(n)[0].PeakAt).ThenByDescending(n => Judged(Over(n)[0])).FirstOrDefault();

    /// <summary>"n3 leaves its comfort zone" and " in CPU with a peak of 91 % at 09:20", of a node that is over in some dimension.</summary>
    public static (string What, string How) Of(NodeRow node, DateTimeOffset now, DisplayZone zone)
    {
        var (over, worst) = (Over(node), Over(node)[0]);
        var peak = $"a peak of {Show.Percent(worst.Peak)} {zone.AtAhead(worst.PeakAt, now)}";
        var with = !IsOutside(worst) ? peak : $"{Show.Percent(worst.Now)} now{(worst.Peak > worst.Now && worst.PeakAt > now ? $" and {peak}" : "")}";
        return ($"{node.Name} {(IsOutside(worst) ? "is outside" : "leaves")} its comfort zone", $" in {string.Join(" and ", over.Select(d => NameOf(d.Name)))} with {with}");
    }

    /// <summary>Whether a node neither answers nor reports.</summary>
    public static bool IsAway(NodeRow node) => node.State != NodeHealth.Alive;

    /// <summary>"n2 is down"; empty where all are there.</summary>
    public static string Away(IReadOnlyList<NodeRow> nodes) => Names([.. nodes.Where(IsAway)], "is down", "are down");

    /// <summary>"n3 leaves its comfort zone within the planning horizon", "n1 is outside its comfort zone"; empty where none does.</summary>
    public static string Leaving(IReadOnlyList<NodeRow> nodes)
    {
        var over = nodes.Where(n => Over(n).Count > 0).ToLookup(n => IsOutside(Over(n)[0]));
        string[] parts = [Names([.. over[true]], "is outside its comfort zone", "are outside their comfort zone"), Names([.. over[false]], "leaves its comfort zone within the planning horizon", "leave their comfort zone within the planning horizon")];
        return string.Join("; ", parts.Where(p => p.Length > 0));
    }

    /// <summary>"All 3 nodes stay inside their comfort zone", "Two of 3 nodes …"; empty where none does.</summary>
    public static string Inside(IReadOnlyList<NodeRow> nodes)
    {
        var inside = nodes.Count(n => !IsAway(n) && Over(n).Count == 0);
        var who = inside < nodes.Count ? $"{Show.Sentence(Show.Word(inside))} of {nodes.Count} nodes" : inside == 1 ? "The node" : $"All {inside} nodes";
        return inside == 0 ? "" : $"{who} {(inside == 1 ? "stays inside its" : "stay inside their")} comfort zone";
    }

    /// <summary>What follows on "stay inside their comfort zone": where something is only measured, nothing is promised of it.</summary>
    public static string Reach(IReadOnlyList<NodeRow> nodes)
    {
        var measured = nodes.SelectMany(n => n.Dimensions).Where(d => double.IsFinite(d.Now) && !double.IsFinite(d.Peak)).Select(d => NameOf(d.Name)).Distinct().ToList();
        return measured.Count == 0 ? " in every dimension, as far ahead as is planned" : $", as far ahead as is planned; of {string.Join(" and ", measured)} only the present is known";
    }

    private static bool IsOutside(DimensionUse use) => use.Now > use.ComfortZone;

    private static string NameOf(string dimension) => dimension switch { "cpu" => "CPU", "disk" => "disk I/O", _ => dimension };

    private static double Judged(DimensionUse use) => double.IsFinite(use.Peak) ? use.Peak : use.Now;

    private static string Names(List<NodeRow> nodes, string one, string many) =>
        nodes.Count == 0 ? "" : $"{(nodes.Count > MostNames ? $"{nodes.Count} nodes" : string.Join(", ", nodes.Select(n => n.Name)))} {(nodes.Count == 1 ? one : many)}";
}
