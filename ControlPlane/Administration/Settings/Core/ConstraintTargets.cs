using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Administration.Settings.Core;

/// <summary>
/// Resolves the nodes and segments of constraints against the cluster. A node's name is stored as it was written, and is bound to the
/// node's id once. The constraint then follows that id.
/// </summary>
internal static class ConstraintTargets
{
    /// <summary>Validates what a valid rule adds to the stored one of its name. Returns "field: problem", or null.</summary>
    /// <remarks>What is stored already passes, so that a lost node blocks no other change. So does all before the first response.</remarks>
    public static string? Problem(ConstraintRule rule, IReadOnlyList<ConstraintRule> stored, FleetState cluster)
    {
        if (!IsKnown(cluster))
        {
            return null;
        }

        var previous = stored.FirstOrDefault(other => other.Name == rule.Name);
        if (SegmentsOutside(rule, cluster).Except(previous?.Segments ?? []).ToList() is [var segment, ..])
        {
            return $"segments: Segment {segment} is outside 0..{cluster.Map.SegmentCount - 1}. Correct the constraint \"{rule.Name}\".";
        }

        if (rule.Nodes.Except(previous?.Nodes ?? []).FirstOrDefault(name => Resolve(name, rule, null, cluster) is null) is { } unknown)
        {
            return $"nodes: {NodeNames.WhyUnresolved(unknown, cluster)} Correct the constraint \"{rule.Name}\".";
        }

        return null;
    }

    /// <summary>The rules with a binding for each name whose node is known.</summary>
    public static IReadOnlyList<ConstraintRule> Bind(
        IReadOnlyList<ConstraintRule> rules, IReadOnlyList<ConstraintRule> stored, FleetState cluster) =>
        [.. rules.Select(rule => Bind(rule, stored.FirstOrDefault(other => other.Name == rule.Name), cluster))];

    /// <summary>Whether a stored rule has an unbound name whose node is known now.</summary>
    public static bool CanBindMore(IReadOnlyList<ConstraintRule> stored, FleetState cluster) =>
        stored.Any(rule => rule.Nodes.Any(name => rule.IdOf(name) is null && Resolve(name, rule, rule, cluster) is not null));

    /// <summary>The bound nodes, and any other that has one of the names now: only the operator knows which of the two is meant.</summary>
    public static IEnumerable<NodeId> NodesOf(ConstraintRule rule, FleetState cluster) => rule.Bindings.Select(binding => binding.Id)
        .Where(id => cluster.Find(id) is not null)
        .Union(rule.Nodes.SelectMany(name => NodeNames.Match(name, cluster)).Select(node => node.Id));

    /// <summary>Describes each node or segment of a stored rule that is missing or ambiguous, with the remedy.</summary>
    public static IEnumerable<string> Losses(ConstraintRule rule, FleetState cluster)
    {
        if (!IsKnown(cluster))
        {
            return [];
        }

        var segments = SegmentsOutside(rule, cluster).Select(s => $"Segment {s} is outside 0..{cluster.Map.SegmentCount - 1}. Remove it.");
        return rule.Nodes.Distinct().Select(name => LossOf(name, rule, cluster)).OfType<string>().Concat(segments);
    }

    private static bool IsKnown(FleetState cluster) => cluster is { AnsweredAt: not null, Nodes.Count: > 0, Map.SegmentCount: > 0 };

    private static IEnumerable<int> SegmentsOutside(ConstraintRule rule, FleetState cluster) =>
        rule.Segments.Where(segment => segment >= cluster.Map.SegmentCount);

    private static ConstraintRule Bind(ConstraintRule rule, ConstraintRule? previous, FleetState cluster) => rule with
    {
        Bindings =
        [
            .. from name in rule.Nodes.Distinct()
               let id = Resolve(name, rule, previous, cluster)
               where id is not null
               select new NodeBinding(name, id.Value),
        ],
    };

    private static NodeId? Resolve(string name, ConstraintRule rule, ConstraintRule? previous, FleetState cluster)
    {
        // An undo restores an earlier binding, and the console sends the id of the selected node.
        if (rule.IdOf(name) is { IsNone: false } given && (!IsKnown(cluster) || cluster.Find(given) is not null))
        {
            return given;
        }

        if (previous?.IdOf(name) is { } bound)
        {
            return bound;
        }

        return IsKnown(cluster) && NodeNames.Match(name, cluster) is [var only] ? only.Id : null;
    }

    private static string? LossOf(string name, ConstraintRule rule, FleetState cluster)
    {
        var matches = NodeNames.Match(name, cluster);
        if (rule.IdOf(name) is not { } id)
        {
            return matches.Count == 1 ? null : NodeNames.WhyUnresolved(name, cluster);
        }

        return (cluster.Find(id), matches.FirstOrDefault(node => node.Id != id)) switch
        {
            (null, null) => $"Node {name} is no longer in the cluster. Remove it from the constraint, or name its successor.",
            (null, { } other) => $"Node {name} is no longer in the cluster. Another node has its name, and is excluded. "
                + $"To confirm that, select it in the console or write its id, {NodeNames.IdOf(other)}.",
            ({ } own, { } other) => $"Node {name} is now {own.Member.Name}, and another node has its former name. Both are excluded. "
                + $"Select one in the console, or write its id: {NodeNames.IdOf(own)} for the original, {NodeNames.IdOf(other)} "
                + "for the other.",
            _ => null,
        };
    }
}
