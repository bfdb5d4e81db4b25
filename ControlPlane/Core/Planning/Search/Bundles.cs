using ShardConsole.ControlPlane.Core.Scoring;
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

/// <summary>
/// Lets a search move what constraints keep together without knowing of them: it gets an input in which the first segment of each bundle has the load and the bytes of all, and
/// the others have none and stay. Loads add up, so what it finds for the first holds for all.
/// </summary>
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

    /// <summary>Links between moves that a constraint makes go together, stronger than any that was measured.</summary>
    public static IEnumerable<SegmentLink> Links(IReadOnlyList<PlanConstraint> constraints, IReadOnlyList<PickedMove> moves) =>
        constraints.Where(c => c.Kind == ConstraintKind.Together).SelectMany(c => moves.Select(m => (Segment: new SegmentId((ushort)m.Segment), m.From, m.To)).Where(m => c.Segments.Contains(m.Segment)).GroupBy(m => (m.From, m.To)))
            .SelectMany(g => g.Zip(g.Skip(1), (one, other) => new SegmentLink(one.Segment, other.Segment, double.MaxValue)));

    /// <summary>The input with each bundle as one segment; itself where nothing is kept together.</summary>
    public static PlanningInput Join(PlanningInput input)
    {
        var coming = input.UnderWay.GroupBy(m => m.Segment).ToDictionary(g => g.Key, g => g.First().To);
        var map = input.Scores.Map;
        var bundles = Of(input.Constraints, s => coming.TryGetValue(s, out var to) ? to : s.Value < map.SegmentCount ? map.OwnerOf(s) : null);
        if (bundles.Count == 0)
        {
            return input;
        }

        var first = bundles.SelectMany(b => b.Segments.Select(s => (Segment: s, First: b.Segments[0]))).ToDictionary(s => s.Segment, s => new SegmentId((ushort)s.First));
        SegmentId As(SegmentId segment) => first.GetValueOrDefault(segment.Value, segment);
        var bytes = input.SegmentBytes.ToArray();
        foreach (var bundle in bundles)
        {
            bytes[bundle.Segments[0]] = bundle.Segments.Sum(s => input.SegmentBytes[s]);
            foreach (var other in bundle.Segments.Skip(1))
            {
                bytes[other] = 0;
            }
        }

        return input with
        {
            Bundles = bundles.ToDictionary(b => b.Segments[0]),
            Scores = Scored(input.Scores, bundles),
            Later = input.Later?.Joined(bundles.Select(b => b.Segments)),
            SegmentBytes = bytes,
            UnderWay = [.. input.UnderWay.Select(m => m with { Segment = As(m.Segment) })],
            Past = [.. input.Past.Select(m => m with { Segment = As(m.Segment) })],
            Pinned = input.Pinned.Select(As).Concat(bundles.SelectMany(b => b.Segments.Skip(1)).Select(s => new SegmentId((ushort)s))).ToHashSet(),
            Only = input.Only?.Where(s => !first.ContainsKey(s.Value) || bundles.Any(b => b.Segments[0] == s.Value && b.Segments.All(o => input.Only.Contains(new SegmentId((ushort)o))))).ToHashSet(),
            Constraints =
            [
                .. input.Constraints.Where(c => c.Kind != ConstraintKind.Together).Select(c => c with { Segments = c.Segments.Select(As).ToHashSet() }),
                .. Contradicted(input.Constraints, bundles),
            ],
            Links = [.. input.Links.Select(l => new SegmentLink(As(l.One), As(l.Other), l.PerSecond)).Where(l => l.One != l.Other)],
        };
    }

    // What one constraint keeps together and another apart can go nowhere without breaking one of them.
    private static IEnumerable<PlanConstraint> Contradicted(IReadOnlyList<PlanConstraint> constraints, IReadOnlyList<Bundle> bundles) =>
        from apart in constraints
        where apart.Kind == ConstraintKind.Apart
        from bundle in bundles
        where apart.Segments.Count(s => bundle.Segments.Contains(s.Value)) > 1
        select new PlanConstraint(apart.Name, ConstraintKind.Pin, new HashSet<SegmentId> { new((ushort)bundle.Segments[0]) }, new HashSet<NodeId>());

    private static ScoreBoard Scored(ScoreBoard board, IReadOnlyList<Bundle> bundles)
    {
        var field = board.Field.Joined(bundles.Select(b => b.Segments));
        var segments = board.Segments.ToArray();
        foreach (var bundle in bundles)
        {
            var sum = new LoadSum(field);
            sum.Add(LoadRole.Lead, bundle.Segments[0]);
            var peak = Scorer.PeakStep(sum, field.StepCount);
            segments[bundle.Segments[0]] = segments[bundle.Segments[0]] with { Peak = sum.Score(peak), PeakAt = field.Starts[peak] };
        }

        return board with { Field = field, Segments = segments };
    }
}
