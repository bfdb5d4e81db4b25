using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Members.Core;

/// <summary>One segment that goes to where the placement ring puts it.</summary>
internal sealed record RingMove(SegmentId Segment, ShardId From, ShardId To, string Reason);

/// <summary>
/// Which segments go to the shards that came with a member, and which leave those that go with one: the placement ring over the shards names them. Pure; the same cluster gives
/// the same moves, ordered by their pair of shards, so that each pair's segments go together.
/// </summary>
internal static class RingPlanner
{
    /// <summary>The ring gives each shard at least about eight tenths of the mean.</summary>
    private const double FilledRatio = 0.75;

    /// <summary>Shards that a member leads, that own nothing and to which nothing is on its way: they wait to be filled.</summary>
    public static IReadOnlyList<ShardId> Waiting(FleetState state, NodeId node)
    {
        var used = state.Map.Owners.Concat(state.Migrations.Where(m => !IsOver(m)).Select(m => m.To)).ToHashSet();
        return [.. state.Map.Shards.Where(s => s.PreferredLeader == node && !used.Contains(s.Id) && !state.Retiring.Contains(s.Id)).Select(s => s.Id)];
    }

    /// <summary>Shards that a member leads and that own, with what is on its way to them, clearly less than the ring gives to any: those that wait, and those whose filling was interrupted.</summary>
    private static Dictionary<ShardId, int> Unfilled(FleetState state, NodeId node)
    {
        var own = state.Map.Owners.Concat(state.Migrations.Where(m => !IsOver(m) && !MigrationPhases.IsCommitted(m.Phase)).Select(m => m.To)).GroupBy(s => s).ToDictionary(g => g.Key, g => g.Count());
        var mean = state.Map.SegmentCount / (double)Math.Max(1, state.Map.Shards.Length - state.Retiring.Count);
        return state.Map.Shards.Where(s => s.PreferredLeader == node && !state.Retiring.Contains(s.Id) && own.GetValueOrDefault(s.Id) < FilledRatio * mean).ToDictionary(s => s.Id, s => own.GetValueOrDefault(s.Id));
    }

    /// <summary>Whether segments are on their way to a member that leads clearly less than its share of them.</summary>
    public static bool IsFilling(FleetState state, NodeId node)
    {
        var led = state.Map.Shards.Where(shard => shard.PreferredLeader == node).Select(shard => shard.Id).ToHashSet();
        return state.Migrations.Any(migration => migration.Phase.TakesPlace() && led.Contains(migration.To))
            && state.Map.Owners.Count(led.Contains) < FilledRatio * state.Map.SegmentCount * led.Count / state.Map.Shards.Length;
    }

    /// <summary>Shards that go with a member and still own something.</summary>
    public static IReadOnlyList<ShardId> Leaving(FleetState state, NodeId node) =>
        [.. state.Map.Shards.Where(s => s.PreferredLeader == node && state.Retiring.Contains(s.Id) && state.Map.Owners.Contains(s.Id)).Select(s => s.Id)];

    /// <summary>
    /// The segments that the ring gives to a member's shards that wait or were filled in part, each shard at most the mean. Those that stand where the ring put them without the new shards go first: what stands
    /// elsewhere was put there for its load. A segment that moves already is left alone.
    /// </summary>
    public static IReadOnlyList<RingMove> Fill(FleetState state, NodeId node)
    {
        var waiting = Unfilled(state, node);
        var shards = state.Map.Shards.Select(s => s.Id).Where(s => !state.Retiring.Contains(s)).ToList();
        if (waiting.Count == 0 || waiting.Count == shards.Count || state.Draining.Contains(node))
        {
            return [];
        }

        var (before, after) = (PlacementRing.Assign(state.Map.SegmentCount, shards.Where(s => !waiting.ContainsKey(s))), PlacementRing.Assign(state.Map.SegmentCount, shards));
        var (mean, moving, name) = ((int)Math.Ceiling(state.Map.SegmentCount / (double)shards.Count), Moving(state), Name(state, node));
        var chosen = Segments(state).Where(s => waiting.ContainsKey(after[s.Value]) && after[s.Value] != state.Map.OwnerOf(s) && !moving.Contains(s) && !state.Retiring.Contains(state.Map.OwnerOf(s)))
            .OrderBy(s => before[s.Value] == state.Map.OwnerOf(s) ? 0 : 1).ThenBy(s => s)
            .GroupBy(s => after[s.Value]).SelectMany(g => g.Take(mean - waiting[g.Key]));
        var moves = chosen.Select(s => new RingMove(
            s, state.Map.OwnerOf(s), after[s.Value], $"{after[s.Value]} on the new node {name} {(waiting[after[s.Value]] == 0 ? "is empty" : "has less than its share")}; consistent hashing assigns the segment to it.")).ToList();
        Relieve(state, shards, waiting, mean, moving, moves);
        return Ordered(moves);
    }

    /// <summary>The ring would also move a little between the shards that were there before. That is left alone; who stands more than a tenth above the mean for it gives the rest to the new shards, which have room.</summary>
    private static void Relieve(FleetState state, List<ShardId> shards, Dictionary<ShardId, int> filled, int mean, HashSet<SegmentId> moving, List<RingMove> moves)
    {
        var taken = moves.Select(m => m.Segment).ToHashSet();
        var counts = shards.ToDictionary(s => s, s => filled.GetValueOrDefault(s, state.Map.Owners.Count(o => o == s)) + moves.Count(m => m.To == s) - moves.Count(m => m.From == s));
        var limit = (1 + PlacementRing.DefaultEpsilon) * state.Map.SegmentCount / shards.Count;
        foreach (var segment in Segments(state).Where(s => !taken.Contains(s) && !moving.Contains(s)))
        {
            var from = state.Map.OwnerOf(segment);
            var to = filled.Keys.MinBy(s => (counts[s], s));
            if (!filled.ContainsKey(from) && counts.GetValueOrDefault(from) > limit && counts[to] < mean)
            {
                (counts[from], counts[to]) = (counts[from] - 1, counts[to] + 1);
                moves.Add(new RingMove(segment, from, to, $"{from} would own over 10 % more segments than the average, and {to} has room."));
            }
        }
    }

    /// <summary>
    /// All segments of the shards that go with a member, each to where the ring puts it without them; one that would bring a shard above 1.1 times the mean goes to the
    /// emptiest.
    /// </summary>
    public static IReadOnlyList<RingMove> Empty(FleetState state, NodeId node)
    {
        var leaving = Leaving(state, node).ToHashSet();
        var staying = state.Map.Shards.Where(s => !state.Retiring.Contains(s.Id) && state.Find(s.PreferredLeader) is { IsServing: true } && !state.Draining.Contains(s.PreferredLeader)).Select(s => s.Id).ToList();
        if (leaving.Count == 0 || staying.Count == 0)
        {
            return [];
        }

        var after = PlacementRing.Assign(state.Map.SegmentCount, staying);
        var counts = staying.ToDictionary(s => s, s => state.Map.Owners.Count(o => o == s));
        var (limit, moving, name) = ((1 + PlacementRing.DefaultEpsilon) * state.Map.SegmentCount / staying.Count, Moving(state), Name(state, node));
        var moves = new List<RingMove>();
        foreach (var segment in Segments(state).Where(s => leaving.Contains(state.Map.OwnerOf(s)) && !moving.Contains(s)))
        {
            var wanted = after[segment.Value];
            var to = counts[wanted] + 1 <= limit ? wanted : staying.MinBy(s => (counts[s], s));
            counts[to]++;
            var why = to == wanted ? $"consistent hashing assigns the segment to {to}" : $"{to} has room for the segment";
            moves.Add(new RingMove(segment, state.Map.OwnerOf(segment), to, $"{state.Map.OwnerOf(segment)} is retired because {name} is draining; {why}."));
        }

        return Ordered(moves);
    }

    private static List<RingMove> Ordered(IEnumerable<RingMove> moves) => [.. moves.OrderBy(m => m.From).ThenBy(m => m.To).ThenBy(m => m.Segment)];

    private static IEnumerable<SegmentId> Segments(FleetState state) => Enumerable.Range(0, state.Map.SegmentCount).Select(i => new SegmentId((ushort)i));

    // Retaining counts too: the cluster begins no other migration of the segment before it has ended.
    private static HashSet<SegmentId> Moving(FleetState state) => [.. state.Migrations.Where(m => !IsOver(m)).Select(m => m.Segment)];

    private static bool IsOver(MigrationStatus migration) => MigrationPhases.IsEnded(migration.Phase);

    private static string Name(FleetState state, NodeId node) => state.Find(node)?.Member.Name ?? node.ToString();
}
