using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Settings;

/// <summary>A node that an exclude constraint has, or could have.</summary>
/// <param name="Name">What the constraint stores for it.</param>
/// <param name="Id">Null for a stored name that was never bound.</param>
internal sealed record NodeChoice(string Name, NodeId? Id, string Label)
{
    public static NodeChoice Of(NodeRow member) => new(member.Name, member.Id, member.Name);

    /// <summary>The nodes of a constraint, under their current names.</summary>
    public static IReadOnlyList<NodeChoice> Of(ConstraintRule rule, IReadOnlyList<NodeRow> members) =>
        [.. rule.Nodes.Select(name => Of(name, rule.IdOf(name), members)).Distinct()];

    /// <summary>The constraint with exactly these nodes.</summary>
    public static ConstraintRule Apply(ConstraintRule rule, IEnumerable<NodeChoice> selected)
    {
        // A lost node and its successor can have the same name. Only the successor can be bound.
        var nodes = selected.OrderBy(node => node.Label, StringComparer.Ordinal).DistinctBy(node => node.Name).ToList();
        return rule with
        {
            Nodes = [.. nodes.Select(node => node.Name)],
            Bindings = [.. nodes.Where(node => node.Id is not null).Select(node => new NodeBinding(node.Name, node.Id!.Value))],
        };
    }

    private static NodeChoice Of(string name, NodeId? id, IReadOnlyList<NodeRow> members)
    {
        if (members.FirstOrDefault(node => id is null ? node.Name == name : node.Id == id) is { } member)
        {
            return Of(member);
        }

        return new NodeChoice(name, id, members.Count == 0 ? name : $"{name} (not in the cluster)");
    }
}
