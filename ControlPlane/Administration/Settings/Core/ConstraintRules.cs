using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Administration.Settings.Core;

/// <summary>Constraints of the settings: what is wrong with one, and how the planner takes them. Pure.</summary>
internal static class ConstraintRules
{
    /// <summary>Most segments or nodes of one constraint.</summary>
    public const int MaxNamed = 1024;

    private const int MaxTag = 256;

    /// <summary>What is wrong with a constraint, "field: problem"; null when it can be used.</summary>
    public static string? Problem(ConstraintRule rule) =>
        string.IsNullOrWhiteSpace(rule.Name) || rule.Name.Length > 64 ? "name: must be 1 to 64 characters."
        : !Enum.IsDefined(rule.Kind) ? $"kind: must be one of {string.Join(", ", Enum.GetNames<ConstraintKind>().Select(n => n.ToLowerInvariant()))}."
        : rule.Why.Length > 500 ? "why: must be at most 500 characters."
        : rule.Kind == ConstraintKind.Exclude ? NodesProblem(rule)
        : rule.Nodes.Count > 0 ? "nodes: allowed only in an exclude constraint."
        : rule.Segments.Count > MaxNamed ? $"segments: at most {MaxNamed} are allowed."
        : rule.Segments.Any(s => s is < 0 or >= Slot.Count) ? $"segments: must be in 0..{Slot.Count - 1}."
        : rule.Segments.Distinct().Count() != rule.Segments.Count ? "segments: must not contain duplicates."
        : rule.Tags.Count > MaxNamed ? $"tags: at most {MaxNamed} are allowed."
        : rule.Tags.Any(tag => KeyName.SlotOfTag(tag) is null || tag.Length > MaxTag) ? $"tags: write each as {{tenant-3}}, with at most {MaxTag} characters."
        : rule.Kind == ConstraintKind.Pin && rule.Segments.Count + rule.Tags.Count < 1 ? "segments: a pin constraint needs at least one segment."
        : rule.Kind is ConstraintKind.Apart or ConstraintKind.Together && rule.Segments.Count + rule.Tags.Count < 2 ? $"segments: at least two are needed to keep them {(rule.Kind == ConstraintKind.Apart ? "apart" : "together")}."
        : null;

    /// <summary>Those that are switched on, as the planner takes them; segments and nodes that the cluster does not have are left out.</summary>
    public static IReadOnlyList<PlanConstraint> For(IReadOnlyList<ConstraintRule> rules, FleetState cluster) =>
    [
        .. rules.Where(r => r.Enabled).Select(r => new PlanConstraint(
            r.Name, r.Kind, SegmentsOf(r, cluster.Map.SegmentCount, cluster.OwnLayout).ToHashSet(),
            ConstraintTargets.NodesOf(r, cluster).ToHashSet())),
    ];

    /// <summary>The segments that a constraint names, by number or by hash tag.</summary>
    public static IEnumerable<SegmentId> SegmentsOf(ConstraintRule rule, int segmentCount, SlotLayout? layout) => segmentCount == 0 ? [] :
        rule.Segments.Where(s => s < segmentCount).Select(s => new SegmentId((ushort)s))
            .Union(rule.Tags.Select(KeyName.SlotOfTag).OfType<int>().Select(slot => (layout ?? SlotLayout.Even(segmentCount)).SegmentOf(slot)));

    private static string? NodesProblem(ConstraintRule rule) =>
        rule.Segments.Count + rule.Tags.Count > 0 ? "segments: not allowed in an exclude constraint."
        : rule.Nodes.Count is < 1 or > MaxNamed || rule.Nodes.Any(string.IsNullOrWhiteSpace) ? $"nodes: an exclude constraint needs 1 to {MaxNamed} nodes."
        : null;
}
