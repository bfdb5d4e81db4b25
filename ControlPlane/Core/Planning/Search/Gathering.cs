using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>How segments come together in one shard.</summary>
/// <param name="Moves">Who has to leave which shard; empty where nobody does, or nobody can.</param>
/// <param name="To">The shard in which all are then.</param>
/// <param name="Why">Why nothing moves, in words; empty where something does.</param>
internal sealed record Gathered(IReadOnlyList<(SegmentId Segment, ShardId From)> Moves, ShardId To, string Why);

/// <summary>
/// Brings segments that somebody wants together into one of the shards that hold some of them: the one for which least is copied, of those that take all the others without being pushed over a
/// limit. It keeps every constraint; load that it could relieve elsewhere is not its matter.
/// </summary>
internal static class Gathering
{
    /// <summary>Finds it. Segments that the map does not know are left out.</summary>
    public static Gathered Find(PlanningInput input, PlanningOptions options, IEnumerable<SegmentId> segments)
    {
        var joined = Bundles.Join(input);
        var first = joined.Bundles.Values.SelectMany(b => b.Segments.Select(s => (Segment: s, First: b.Segments[0]))).ToDictionary(s => s.Segment, s => s.First);
        var search = new PlanSearch(joined, options);
        var wanted = segments.Select(s => first.GetValueOrDefault(s.Value, s.Value)).Where(s => s < joined.SegmentBytes.Count && search.Layout.OwnerOf(s) >= 0).Distinct().Order().ToList();
        var places = wanted.GroupBy(search.Layout.OwnerOf).OrderByDescending(g => g.Sum(s => joined.SegmentBytes[s])).ThenBy(g => g.Key).Select(g => g.Key).ToList();
        if (places.Count < 2)
        {
            return new Gathered([], default, "These segments are already on one shard.");
        }

        var refusals = new List<string>();
        foreach (var to in places)
        {
            if (Take(joined, search, wanted, to) is not { } why)
            {
                return new Gathered([.. search.Moves.SelectMany(m => search.SegmentsOf(m).Select(s => (new SegmentId((ushort)s), search.Layout.Map.Shards[m.From].Id)))], search.Layout.Map.Shards[to].Id, "");
            }

            refusals.Add(why);
            search.Clear();
        }

        return new Gathered([], default, $"No shard of these segments can take them all: {string.Join("; ", refusals)}.");
    }

    // Null when all are there and nobody is harmed.
    private static string? Take(PlanningInput input, PlanSearch search, IReadOnlyList<int> wanted, int to)
    {
        var layout = search.Layout;
        foreach (var segment in wanted.Where(s => layout.OwnerOf(s) != to))
        {
            if ((search.Eligibility.WhyStays(segment) ?? search.Eligibility.WhyNotTo(segment, to) ?? search.WhyNoRoomFor(segment)) is { } no)
            {
                return $"segment {segment} cannot move to {layout.Shards[to].Name} ({no})";
            }

            search.Take(new PickedMove(segment, layout.OwnerOf(segment), to));
        }

        foreach (var limited in layout.Roles[to].Select(r => layout.Nodes[r.Node]).Prepend(layout.Shards[to]))
        {
            if (limited.FirstHarm(limited.Scores) is >= 0 and var step)
            {
                return $"{limited.Name} would reach {Words.Figure(limited, limited.Scores[step], input.Scores.ComfortZone)} at {Words.Time(input.Scores.Field.Starts[step], input.Now)} ({Words.Limit(limited, input.Scores.ComfortZone)})";
            }
        }

        return null;
    }
}
