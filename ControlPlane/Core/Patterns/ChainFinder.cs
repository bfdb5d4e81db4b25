namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>Segments that are used one after the other.</summary>
/// <param name="Segments">Two to four, in order.</param>
/// <param name="Count">How often, surely, decayed.</param>
/// <param name="Confidence">Share of the beginnings (all but the last segment) that go on to the last one, 0..1.</param>
/// <param name="Lift">How many times as often as chance.</param>
internal sealed record AccessChain(IReadOnlyList<int> Segments, double Count, double Confidence, double Lift)
{
    /// <summary>It was seen only in the samples of one node, which show no step on another.</summary>
    public bool MayBeIncomplete { get; init; }
}

/// <summary>Finds the chains of a sketch that have a direction and are no chance.</summary>
internal static class ChainFinder
{
    /// <summary>A step counts as directed when the way back is at most this share as frequent: members of a clump come in any order.</summary>
    private const double MostBack = 0.5;

    /// <summary>A chain is told of beside a longer one that begins or ends with it only when the longer one is less than this share of the ways in which it goes on, or comes about.</summary>
    private const double Explained = 0.7;

    /// <summary>The chains, most frequent first, <see cref="PatternOptions.MaxFound"/> at most.</summary>
    /// <param name="hosts">See <see cref="ChanceModel"/>.</param>
    public static IReadOnlyList<AccessChain> Find(AccessSketch sketch, PatternOptions options, IReadOnlyList<int>? hosts = null)
    {
        var model = new ChanceModel(sketch, hosts);
        bool Stands(int[] segments) => model.Chain(segments).TrueForAll(chance => chance.IsExceededBy(sketch.Chain(segments).Sure, options));

        // Samples often end within a chain, so one that follows from its parts holds too.
        bool Holds(int[] segments) => (segments.Length < ChainCode.Longest && Stands(segments)) || IsFixedStep(sketch, segments)
            || (segments.Length > 2 && Joins(segments[..^1], segments[1..], sketch.Chain(segments).Sure));
        bool Joins(int[] head, int[] tail, double count) =>
            count >= Math.Min(sketch.Chain(head).Sure, sketch.Chain(tail).Sure) / 4 && Holds(head) && Holds(tail);

        var found = new Dictionary<ulong, AccessChain>();
        foreach (var (segments, entry) in sketch.Chains())
        {
            if (entry.Sure < options.LeastCount || segments.Distinct().Count() < segments.Length || !Directed(sketch, segments))
            {
                continue;
            }

            if (Holds(segments))
            {
                found[ChainCode.Of(segments)] = new AccessChain(segments, entry.Sure, Confidence(sketch, segments, entry.Sure), entry.Sure / model.Chain(segments).Max(chance => chance.Expected));
            }
        }

        var covered = Covered(sketch, found);
        var ranked = found.Where(f => !covered.Contains(f.Key)).Select(f => f.Value)
            .OrderByDescending(c => c.Count).ThenByDescending(c => c.Segments.Count).ThenBy(c => ChainCode.Of([.. c.Segments])).Take(options.MaxFound).ToList();

        // A client that repeats a chain also shows its rotations.
        return [.. ranked.Where((chain, rank) => !ranked.Take(rank).Any(higher => chain.Segments.All(higher.Segments.Contains)))];
    }

    // Where a chain is nearly all of the traffic, chance would explain any of its steps, but not that a step has no exception.
    private static bool IsFixedStep(AccessSketch sketch, int[] segments) =>
        segments is [var from, var to] && sketch.Chain(segments).Sure >= 0.995 * Math.Max(sketch.Out[from], sketch.In[to])
        && sketch.Uses[from] > sketch.Total / 10;

    private static bool Directed(AccessSketch sketch, int[] segments)
    {
        for (var k = 0; k + 1 < segments.Length; k++)
        {
            var forth = sketch.Chain(segments[k], segments[k + 1]);
            var back = sketch.Chain(segments[k + 1], segments[k]);
            if (back.Sure > MostBack * forth.Sure)
            {
                return false;
            }
        }

        return true;
    }

    private static double Confidence(AccessSketch sketch, int[] segments, double count)
    {
        var beginnings = segments.Length == 2 ? sketch.Out[segments[0]] : sketch.Chain(segments.AsSpan(0, segments.Length - 1)).Count;
        return beginnings > 0 ? Math.Min(1, count / beginnings) : 0;
    }

    // Chains that nearly always go on, or begin, as a longer one does. What was cut off at either end because nothing was sampled there says nothing.
    private static HashSet<ulong> Covered(AccessSketch sketch, Dictionary<ulong, AccessChain> found)
    {
        var goesOn = new Dictionary<ulong, double>();
        var comesFrom = new Dictionary<ulong, double>();
        foreach (var (segments, entry) in sketch.Chains().Where(c => c.Segments.Length > 2 && c.Entry.Sure > 0))
        {
            var (head, tail) = Parts(segments);
            goesOn[head] = goesOn.GetValueOrDefault(head) + entry.Sure;
            comesFrom[tail] = comesFrom.GetValueOrDefault(tail) + entry.Sure;
        }

        var covered = new HashSet<ulong>();
        foreach (var chain in found.Values.Where(c => c.Segments.Count > 2))
        {
            var (head, tail) = Parts([.. chain.Segments]);
            if (chain.Count >= Explained * goesOn[head])
            {
                covered.Add(head);
            }

            if (chain.Count >= Explained * comesFrom[tail])
            {
                covered.Add(tail);
            }
        }

        return covered;
    }

    // A chain without its last segment, and without its first.
    private static (ulong Head, ulong Tail) Parts(int[] segments) => (ChainCode.Of(segments.AsSpan(0, segments.Length - 1)), ChainCode.Of(segments.AsSpan(1)));
}
