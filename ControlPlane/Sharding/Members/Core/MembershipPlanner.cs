using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Goals;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Members.Core;

/// <summary>The moves that fill or drain a node.</summary>
/// <param name="Refusal">Why the first segment that should move stays; null if there is none.</param>
internal sealed record MembershipMoves(IReadOnlyList<RingMove> Moves, string? Refusal);

/// <summary>
/// Runs the search for a node that joins or leaves. Primaries are filled and drained by load. Node agents start from the moves that
/// consistent hashing prescribes, and leave out or redirect those that break a rule or overload their target.
/// </summary>
internal static class MembershipPlanner
{
    /// <summary>What a source of a scale-out sends before the next has its turn.</summary>
    private const long RoundBytes = 256 << 20;

    /// <param name="input">Its map is that of <paramref name="state"/>. Its leaders stay if the cluster has primaries.</param>
    public static MembershipMoves Run(FleetState state, PlanningInput input, PlanningOptions options, NodeId node) =>
        Run(state, input, options, [node], isResize: false);

    /// <summary>Fills or drains several nodes together. A resize is made for load, so it goes by load on every kind of cluster.</summary>
    public static MembershipMoves Resize(FleetState state, PlanningInput input, PlanningOptions options, IReadOnlyList<NodeId> nodes) =>
        Run(state, input, options, nodes, isResize: true);

    private static MembershipMoves Run(
        FleetState state, PlanningInput input, PlanningOptions options, IReadOnlyList<NodeId> nodes, bool isResize)
    {
        var (drains, byLoad) = (state.Draining.Contains(nodes[0]), input.LeadersStay || isResize);
        var leaving = nodes.SelectMany(node => RingPlanner.Leaving(state, node)).ToList();

        // A Raft shard stays open to new segments while one of its followers drains.
        var start = Evaluation.Of(input.LeadersStay ? input with { Excluded = state.Draining.ToHashSet() } : input);
        var search = new LocalSearch(start, options with { MaxMoves = int.MaxValue, MaxBytes = long.MaxValue }, changesMembers: true);
        var model = search.Model;
        var goal = new MembershipGoal(
            search, [.. Enumerable.Range(0, state.Map.SegmentCount).Select(s => state.Layout.SlotsOf(new SegmentId((ushort)s)).Count)]);
        var open = state.Map.Shards.Where(shard => !state.Retiring.Contains(shard.Id) && !state.Draining.Contains(shard.PreferredLeader)
            && state.Find(shard.PreferredLeader) is { IsServing: true }).ToList();

        var ring = byLoad ? [] : drains ? RingPlanner.Empty(state, nodes[0]) : RingPlanner.Fill(state, nodes[0]);
        goal.Follow([.. ring.Select(move => Change.Move(move.Segment.Value, model.IndexOf(move.From), model.IndexOf(move.To)))]);
        if (drains)
        {
            goal.Drain([.. leaving.Select(model.IndexOf)], [.. open.Select(shard => model.IndexOf(shard.Id))]);
        }
        else if (byLoad)
        {
            goal.Fill([.. open.Where(shard => nodes.Contains(shard.PreferredLeader)).Select(shard => model.IndexOf(shard.Id))], isResize);
        }

        var prescribed = ring.ToDictionary(move => (move.Segment, move.To));
        RingMove Describe(Change move)
        {
            var (segment, to) = (new SegmentId((ushort)move.Item), model.Map.Shards[move.To].Id);
            return prescribed.GetValueOrDefault((segment, to)) ?? new RingMove(
                segment, model.Map.Shards[move.From].Id, to,
                $"Peak load {Words.Millicores(input.Scores.Segments[move.Item].Peak)}, "
                + $"{Words.Bytes(input.SegmentBytes[move.Item])} of data; "
                + $"{state.Find(state.LeaderOf(to))?.Member.Name ?? to.ToString()} has room for it.");
        }

        var isDrained = drains && leaving.TrueForAll(shard => search.Current.SegmentsOf(model.IndexOf(shard)).Length == 0);
        var moves = InRounds(search.Current.Changes.Select(Describe), input.SegmentBytes, isResize && !drains ? RoundBytes : long.MaxValue);
        return new MembershipMoves(moves, isDrained ? null : goal.FirstRefusal);
    }

    // Sources take turns, or the last one would stay overloaded for the whole copy. A pair's moves of one round can share a job.
    private static List<RingMove> InRounds(IEnumerable<RingMove> moves, IReadOnlyList<long> segmentBytes, long roundBytes)
    {
        var (sent, rounds) = (new Dictionary<ShardId, long>(), new List<(long Round, RingMove Move)>());
        foreach (var move in moves)
        {
            var before = sent.GetValueOrDefault(move.From);
            sent[move.From] = before + segmentBytes[move.Segment.Value];
            rounds.Add((before / roundBytes, move));
        }

        return [.. rounds.OrderBy(r => (r.Round, r.Move.From, r.Move.To, r.Move.Segment)).Select(r => r.Move)];
    }
}
