using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>Which of some moves that were not chosen for load the constraints of operators allow: who is to go where the placement ring says may be pinned, or go together with others.</summary>
internal static class AllowedMoves
{
    /// <summary>Where each segment may go; who may go nowhere is left out.</summary>
    /// <param name="wanted">Who is to go where.</param>
    /// <param name="others">Shards that take on what may not go where it is wanted, the best first; empty: then it stays.</param>
    /// <returns>The targets, and why the first that stays does so, in words; null where none does.</returns>
    public static (IReadOnlyDictionary<SegmentId, ShardId> To, string? WhyNot) Of(
        ShardMap map, IReadOnlyDictionary<SegmentId, ShardId> wanted, IReadOnlyList<PlanConstraint> constraints, IReadOnlyList<ShardId> others)
    {
        var (forbidden, allowed) = (new PlanConstraints(constraints), new Dictionary<SegmentId, ShardId>());
        var bundles = Bundles.Of(constraints, s => s.Value < map.SegmentCount ? map.OwnerOf(s) : null);
        var bundled = bundles.SelectMany(b => b.Segments).ToHashSet();
        var units = bundles.Select(b => b.Segments.Select(s => new SegmentId((ushort)s)).ToArray()).Where(u => u.Any(wanted.ContainsKey))
            .Concat(wanted.Keys.Where(s => !bundled.Contains(s.Value)).Select(s => new[] { s })).OrderBy(u => u[0]);
        string? whyNot = null;
        foreach (var unit in units)
        {
            if (WhyStays(unit) is { } stays)
            {
                whyNot ??= stays;
                continue;
            }

            var refusals = new List<string>();
            foreach (var to in others.Where(o => o != map.OwnerOf(unit[0])).Prepend(wanted[unit[0]]))
            {
                if (WhyNotTo(unit, to) is not { } no)
                {
                    Array.ForEach(unit, s => allowed[s] = to);
                    refusals.Clear();
                    break;
                }

                refusals.Add(no);
            }

            whyNot ??= refusals.FirstOrDefault();
        }

        return (allowed, whyNot);

        string? WhyStays(SegmentId[] unit) =>
            unit.Where(s => forbidden.WhyPinned(s) is not null).Select(s => $"segment {s} is {forbidden.WhyPinned(s)}").FirstOrDefault()
            ?? unit.Where(s => !wanted.ContainsKey(s)).Select(s => $"segment {s} stays, and {bundles.First(b => b.Segments.Contains(s.Value)).With(s.Value)}").FirstOrDefault();

        // Who has not been looked at yet is where it is.
        string? WhyNotTo(SegmentId[] unit, ShardId to) =>
            (map.Find(to)?.Replicas ?? []).Select(r => forbidden.WhyExcluded(r) is { } no ? $"node {r}, which holds a replica of {to}, {no}" : null).FirstOrDefault(w => w is not null)
            ?? unit.Select(s => forbidden.WhyApart(s, o => unit.Contains(o) || (o.Value < map.SegmentCount && allowed.GetValueOrDefault(o, map.OwnerOf(o)) == to)) is { } no ? $"segment {s} cannot move to {to}: {no}" : null).FirstOrDefault(w => w is not null);
    }
}
