using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>Segments that are in one shard and that a constraint keeps together: they move as one.</summary>
/// <param name="Constraint">Its name; where several overlap, that of the first.</param>
/// <param name="Segments">Ascending, two at least.</param>
internal sealed record Bundle(string Constraint, IReadOnlyList<int> Segments)
{
    /// <summary>"the constraint “basket” keeps it together with segments 2, 3".</summary>
    public string With(int segment) => $"the constraint “{Constraint}” keeps it together with {(Segments.Count == 2 ? "segment" : "segments")} {string.Join(", ", Segments.Where(s => s != segment))}";
}

/// <summary>Finds the segments that constraints make move together.</summary>
internal static class Bundles
{
    /// <summary>What moves as one. Segments of a constraint that are in different shards already are not bound to each other.</summary>
    /// <param name="placeOf">Shard of a segment; null where it has none.</param>
    public static IReadOnlyList<Bundle> Of(IReadOnlyList<PlanConstraint> constraints, Func<SegmentId, ShardId?> placeOf)
    {
        var bundles = new List<Bundle>();
        foreach (var constraint in constraints.Where(c => c.Kind == ConstraintKind.Together))
        {
            foreach (var group in constraint.Segments.GroupBy(placeOf).Where(g => g.Key is not null && g.Count() > 1))
            {
                // Who shares a segment with another constraint's bundle goes with that one too.
                var overlapping = bundles.Where(b => group.Any(s => b.Segments.Contains(s.Value))).ToList();
                bundles.RemoveAll(overlapping.Contains);
                bundles.Add(new Bundle(overlapping.FirstOrDefault()?.Constraint ?? constraint.Name, [.. group.Select(s => (int)s.Value).Concat(overlapping.SelectMany(b => b.Segments)).Distinct().Order()]));
            }
        }

        return bundles;
    }
}
