using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>Segments that are asked for together: what belongs to a segment by its links, strongest first.</summary>
internal sealed class PlanClumps
{
    /// <summary>Most segments of a clump: larger ones are cut where they hold together least.</summary>
    public const int MaxSegments = 8;

    /// <summary>A link is incidental if each of its segments has another that is more than this many times as strong.</summary>
    private const double IncidentalRatio = 4;

    private readonly Dictionary<int, List<(int Partner, double Weight)>> links = [];

    /// <param name="pairs">Each pair once.</param>
    public PlanClumps(IReadOnlyList<SegmentLink> pairs)
    {
        foreach (var link in Binding(pairs))
        {
            Of(link.One.Value).Add((link.Other.Value, link.PerSecond));
            Of(link.Other.Value).Add((link.One.Value, link.PerSecond));
        }
    }

    public bool IsEmpty => links.Count == 0;

    /// <summary>The links that hold groups together. Incidental ones would merge them into one that fits nowhere.</summary>
    public static IEnumerable<SegmentLink> Binding(IReadOnlyList<SegmentLink> pairs)
    {
        var strongest = new Dictionary<SegmentId, double>();
        foreach (var link in pairs)
        {
            strongest[link.One] = Math.Max(strongest.GetValueOrDefault(link.One), link.PerSecond);
            strongest[link.Other] = Math.Max(strongest.GetValueOrDefault(link.Other), link.PerSecond);
        }

        return pairs.Where(link =>
            link.PerSecond > 0 && IncidentalRatio * link.PerSecond >= Math.Min(strongest[link.One], strongest[link.Other]));
    }

    /// <summary>A segment and those that it is asked for together with, directly or through others, ascending; at most <see cref="MaxSegments"/>.</summary>
    /// <param name="segment">Where to begin; it is always part of the answer.</param>
    /// <param name="belongs">Which others may be part of it.</param>
    public IReadOnlyList<int> Around(int segment, Func<int, bool> belongs) =>
        links.ContainsKey(segment) ? [.. Grow(segment, belongs).Order()] : [segment];

    /// <summary>
    /// The parts of its group with which a segment can move, from itself alone to all of <see cref="Around"/>. Each is ascending, and
    /// the one that separates the fewest co-accesses comes first.
    /// </summary>
    public IReadOnlyList<int[]> Parts(int segment, Func<int, bool> belongs)
    {
        if (!links.ContainsKey(segment))
        {
            return [[segment]];
        }

        double Cut(int[] part) => part.SelectMany(s => links[s]).Where(l => !part.Contains(l.Partner) && belongs(l.Partner))
            .Sum(l => l.Weight);

        var group = Grow(segment, belongs);
        return [.. Enumerable.Range(1, group.Count).Select(size => group.Take(size).Order().ToArray()).OrderBy(Cut)];
    }

    /// <summary>Which of some moves go together: for each its clump's number from 1, 0 where it goes alone. Moves between the same two shards whose segments are linked are one clump.</summary>
    public int[] Number(IReadOnlyList<Change> moves)
    {
        var numbers = new int[moves.Count];
        var last = 0;
        for (var i = 0; i < moves.Count; i++)
        {
            var move = moves[i];
            if (numbers[i] != 0 || !links.ContainsKey(move.Item))
            {
                continue;
            }

            var same = moves.Select((m, place) => (Segment: m.Item, m.From, m.To, Place: place))
                .Where(m => m.From == move.From && m.To == move.To && numbers[m.Place] == 0).ToDictionary(m => m.Segment, m => m.Place);
            if (Around(move.Item, same.ContainsKey) is { Count: > 1 } clump)
            {
                last++;
                foreach (var segment in clump)
                {
                    numbers[same[segment]] = last;
                }
            }
        }

        return numbers;
    }

    // Adds one segment at a time, over the strongest link.
    private List<int> Grow(int segment, Func<int, bool> belongs)
    {
        List<int> found = [segment];
        while (found.Count < MaxSegments)
        {
            var next = found.SelectMany(s => links[s]).Where(l => !found.Contains(l.Partner) && belongs(l.Partner))
                .OrderByDescending(l => l.Weight).ThenBy(l => l.Partner).Select(l => (int?)l.Partner).FirstOrDefault();
            if (next is not { } partner)
            {
                break;
            }

            found.Add(partner);
        }

        return found;
    }

    private List<(int Partner, double Weight)> Of(int segment) => links.TryGetValue(segment, out var partners) ? partners : links[segment] = [];
}
